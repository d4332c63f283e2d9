package dev.weir.chaos.drill.spec;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A drill's CQL application.
 *
 * @param driver the driver's configuration file; without it, only the demo gets CQL load
 * @param directDriver the same for the driver that runs beside it without Weir
 */
public record CqlSpec(boolean enabled, Optional<Path> driver, Optional<Path> directDriver) {}
