package dev.weir.node.cli;

import dev.weir.client.pem.Pem;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.command.CliCommand;
import dev.weir.node.cli.command.CommandContext;
import dev.weir.node.cli.command.CommandGroup;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.foundation.auth.AccessConfig;
import dev.weir.node.foundation.auth.ChannelScope;
import dev.weir.node.foundation.auth.Permissions;
import dev.weir.node.foundation.auth.Role;
import dev.weir.node.foundation.auth.TokenIssuer;
import dev.weir.node.foundation.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code weir token}: issues access tokens where no token service exists. */
@Command(
    name = "token",
    header = "Issues access tokens.",
    description = "An access token names a client, its roles, its channels and an expiry time.",
    subcommands = TokenCommand.IssueCommand.class,
    footer = "  weir token issue --key issuer.key --subject api > api.token")
final class TokenCommand extends CommandGroup {

  /** Signs and prints a token. */
  @Command(
      name = "issue",
      header = "Issues an access token, and prints it.",
      description = {
        "The nodes verify the token with auth.keys, or else with secret-file. They keep no list"
            + " of issued tokens, so record the id if you may need to revoke it.",
        "",
        "An issuer's key can sign any token. Keep it off the nodes.",
      },
      footer = {
        "  openssl genpkey -algorithm ed25519 -out issuer.key",
        "  openssl pkey -in issuer.key -pubout -out issuers.pem       for auth.keys of the nodes",
        "  weir token issue --key weir.secret --subject ann --role inspect     for the console",
        "  weir token issue --key issuer.key --subject api > api.token",
        "  weir token issue --key issuer.key --subject shop --role read --channels 1000..1999",
      })
  static final class IssueCommand implements CliCommand {

    @Option(
        names = "--key",
        paramLabel = "FILE",
        required = true,
        description = "The issuer's private key, Ed25519 or P-256, in PEM, or the secret file.")
    private Path key = Path.of("issuer.key");

    @Option(
        names = "--subject",
        paramLabel = "NAME",
        required = true,
        description = "Name of the client, for the nodes' logs.")
    private String subject = "";

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description =
            "Roles, comma-separated: read, write, observe, inspect, admin (default: read,write).")
    private String roles = "read,write";

    @Option(
        names = "--channels",
        paramLabel = "CHANNELS",
        description = "Allowed channels and ranges, such as 42,1000..1999 (default: * for all).")
    private String channels = "*";

    @Option(
        names = "--for",
        paramLabel = "DURATION",
        description = "Lifetime, such as 15m or 8h (default: 1h).")
    private Duration life = Duration.ofHours(1);

    @Option(
        names = "--audience",
        paramLabel = "NAME",
        description = "Must match the nodes' auth.audience (default: weir).")
    private String audience = "weir";

    @Override
    public int run(CommandContext context) {
      Permissions permissions = new Permissions(parseRoles(roles), parseChannels(channels));
      Instant now = context.clock().instant().truncatedTo(ChronoUnit.SECONDS);
      String id = UUID.randomUUID().toString();
      Instant until = now.plus(life);
      String token =
          new TokenIssuer(Pem.privateKey(key))
              .issue(
                  id, subject, audience, permissions, now.getEpochSecond(), until.getEpochSecond());
      if (context.output().isJson()) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("token", token);
        json.put("id", id);
        json.put("subject", subject);
        json.put("roles", permissions.roles().stream().sorted().map(Role::word).toList());
        json.put("channels", permissions.channels().toString());
        json.put("until", until.toString());
        context.output().json(json);
      }
      context.output().line(token);
      context.output().note("id %s, valid until %s".formatted(id, until));
      if (life.compareTo(AccessConfig.DEFAULT_LONGEST_LIFE) > 0) {
        context
            .output()
            .note(
                "nodes refuse this token unless their auth.longest-life is at least %s; the default is %s"
                    .formatted(
                        Durations.format(life),
                        Durations.format(AccessConfig.DEFAULT_LONGEST_LIFE)));
      }
      return ExitStatus.OK;
    }

    private static Set<Role> parseRoles(String text) {
      Set<Role> roles = EnumSet.noneOf(Role.class);
      Arrays.stream(text.split(","))
          .map(String::strip)
          .forEach(word ->
              roles.add(
                  Role.of(word)
                      .orElseThrow(() ->
                          WeirException.invalid(
                              "unknown role '%s': use %s"
                                  .formatted(word, String.join(", ", Role.words()))))));
      return roles;
    }

    private static ChannelScope parseChannels(String text) {
      try {
        return ChannelScope.parse(text);
      } catch (IllegalArgumentException e) {
        throw WeirException.invalid(String.valueOf(e.getMessage()));
      }
    }
  }
}
