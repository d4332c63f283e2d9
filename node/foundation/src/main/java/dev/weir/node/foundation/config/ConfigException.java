package dev.weir.node.foundation.config;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.ControlCharacters;
import dev.weir.node.foundation.text.MultilineError;
import java.util.List;
import java.util.stream.Collectors;

/** Reports all problems of a configuration at once. */
public final class ConfigException extends WeirException implements MultilineError {

  private final transient List<ConfigProblem> problems;

  public ConfigException(List<ConfigProblem> problems) {
    super(
        ErrorCode.CONFIG_INVALID,
        problems.stream()
            .map(problem -> "\n  " + ControlCharacters.escape(problem.toString()))
            .collect(
                Collectors.joining(
                    "",
                    problems.size() == 1 ? "one mistake:" : problems.size() + " mistakes:",
                    "")));
    this.problems = List.copyOf(problems);
  }

  public List<ConfigProblem> problems() {
    return problems;
  }
}
