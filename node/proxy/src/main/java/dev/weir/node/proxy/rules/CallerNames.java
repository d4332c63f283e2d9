package dev.weir.node.proxy.rules;

import dev.weir.node.foundation.text.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names by which a rule's {@link Target} can select a driver. Reports show them in one label,
 * such as {@code 10.0.0.5 (shop) as app}: address, application and login. Event loop only.
 */
public final class CallerNames {
  private static final int MAX_SHOWN_LOGIN = 64;
  private static final Pattern LABEL = Pattern.compile("(\\S+(?: \\(.*\\))?) as (.+)");

  /** By statement id; see {@link RuleIndex#find}. */
  final RuleIndex.@Nullable Found[] recentRules = new RuleIndex.Found[16];

  private final String name;
  private final String login;
  private final String host;

  /** Each with its address {@linkplain CallerAddress#normalize normalized}. */
  private final List<String> all = new ArrayList<>();

  /** Null until a rule names a subnet. */
  private byte @Nullable [] address;

  /**
   * Describes a driver.
   *
   * @param name {@code ADDRESS} or {@code ADDRESS (APPLICATION)}
   * @param login empty without one
   */
  public CallerNames(String name, String login) {
    this.name = name;
    this.login = login;
    int end = name.endsWith(")") ? name.indexOf(" (") : -1;
    this.host = end < 0 ? name : name.substring(0, end);
    all.add(name);
    if (end >= 0) {
      all.add(host);
      all.add(name.substring(end + 2, name.length() - 1));
    }
    if (!login.isEmpty()) {
      all.add(label(name, login));
    }
    all.replaceAll(CallerAddress::normalize);
  }

  /** Returns a driver's name in reports. */
  public static String label(String name, String login) {
    return login.isEmpty() ? name : name + " as " + shown(login);
  }

  /** Returns a login as reports and metrics show it. */
  public static String shown(String login) {
    return ControlCharacters.escape(login, MAX_SHOWN_LOGIN);
  }

  /**
   * Undoes {@link #label}. Odd names make a label ambiguous, so no rule is enforced by the result.
   */
  static CallerNames ofLabel(String label) {
    Matcher parts = LABEL.matcher(label);
    return parts.matches()
        ? new CallerNames(parts.group(1), parts.group(2))
        : new CallerNames(label, "");
  }

  public boolean isOf(String otherName, String otherLogin) {
    return name.equals(otherName) && login.equals(otherLogin);
  }

  String login() {
    return login;
  }

  List<String> all() {
    return all;
  }

  /**
   * Whether the driver fits a target's login and caller.
   *
   * @param caller that caller, normalized
   * @param subnet that caller, parsed
   */
  boolean fits(Target target, String caller, Optional<Subnet> subnet) {
    if (!target.login().isEmpty() && !target.login().equals(login)) {
      return false;
    }
    if (subnet.isEmpty()) {
      return caller.isEmpty() || all.contains(caller);
    }
    if (address == null) {
      address = Subnet.addressOf(host);
    }
    return subnet.orElseThrow().contains(address);
  }
}
