package dev.weir.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Failure detection in virtual time, with a ping interval of 10 s. */
class FailureDetectorTest {

  private final AtomicLong now = new AtomicLong();
  private final Timers timers = new Timers(now::get);
  private final List<String> events = new ArrayList<>();
  private Runnable unread = () -> {};
  private final FailureDetector detector =
      new FailureDetector(
          timers,
          Duration.ofSeconds(10),
          Duration.ofSeconds(4),
          new FailureDetector.Listener() {
            @Override
            public void readPending() {
              unread.run();
            }

            @Override
            public void ping() {
              events.add(seconds() + " ping");
            }

            @Override
            public void onSuspected() {
              events.add(seconds() + " suspect");
            }

            @Override
            public void onRecovered() {
              events.add(seconds() + " trust");
            }

            @Override
            public void onDead() {
              events.add(seconds() + " dead");
            }
          });

  @Test
  void silentConnection_isPingedTwice_thenClosed() {
    detector.start();
    passSeconds(60);
    assertThat(events).containsExactly("10 ping", "20 ping", "30 dead");
    assertThat(timers.isEmpty()).isTrue();
  }

  @Test
  void answer_resetsTheCount() {
    detector.start();
    passSeconds(25);
    detector.onReceived(false);
    passSeconds(35);
    assertThat(events).containsExactly("10 ping", "20 ping", "35 ping", "45 ping", "55 dead");
  }

  @Test
  void traffic_needsNoPing() {
    detector.start();
    for (int i = 0; i < 20; i++) {
      passSeconds(3);
      detector.onReceived(false);
    }
    assertThat(events).isEmpty();
  }

  @Test
  void unansweredRequest_pingsAtOnce_andFaster() {
    detector.start();
    passSeconds(1);
    detector.missedSince(nanos(1));
    assertThat(events).containsExactly("1 ping");
    detector.missedSince(nanos(1));
    passSeconds(10);
    assertThat(events).containsExactly("1 ping", "2 ping", "3 dead");
  }

  @Test
  void slowRequestAmongAnsweredOnes_isNoSuspicion() {
    detector.start();
    passSeconds(2);
    detector.onReceived(false);
    detector.missedSince(nanos(1));
    passSeconds(5);
    assertThat(events).isEmpty();
  }

  @Test
  void clearedSuspicion_restoresTheNormalInterval() {
    detector.start();
    passSeconds(1);
    detector.missedSince(nanos(1));
    detector.onReceived(false);
    passSeconds(9);
    assertThat(events).containsExactly("1 ping");
    passSeconds(3);
    assertThat(events).containsExactly("1 ping", "11 ping");
  }

  @Test
  void silenceWithPendingRequests_isPingedAtHalfTheTime_andSuspectAfterTheOther() {
    detector.start();
    passSeconds(1);
    detector.onSent();
    passSeconds(1);
    assertThat(events).isEmpty();
    passSeconds(3);
    assertThat(events).containsExactly("3 ping", "5 suspect");
    assertThat(detector.isSuspect()).isTrue();
  }

  @Test
  void answerToThePing_dispelsSuspicion_andSlownessIsNoSilence() {
    detector.start();
    detector.onSent();
    for (int i = 0; i < 4; i++) {
      passSeconds(2);
      detector.onReceived(true);
    }
    assertThat(events).containsExactly("2 ping", "4 ping", "6 ping", "8 ping");
    assertThat(detector.isSuspect()).isFalse();
  }

  @Test
  void suspect_isTrustedAfterTheNextByte_andWatchedAgain() {
    detector.start();
    detector.onSent();
    passSeconds(5);
    detector.onReceived(true);
    assertThat(detector.isSuspect()).isFalse();
    passSeconds(4);
    assertThat(events).containsExactly("2 ping", "4 suspect", "5 trust", "7 ping", "9 suspect");
  }

  @Test
  void nothingPending_isNoSuspicion() {
    detector.start();
    detector.onSent();
    passSeconds(1);
    detector.onReceived(false);
    passSeconds(9);
    assertThat(events).isEmpty();
  }

  @Test
  void requestsThatPassTheirDeadlines_stillCountAsPending() {
    detector.start();
    detector.onSent();
    passSeconds(1);
    detector.onSent();
    passSeconds(3);
    assertThat(events).containsExactly("2 ping", "4 suspect");
  }

  @Test
  void localPause_causesNoSuspicion() {
    detector.start();
    detector.onSent();
    passSeconds(2);
    now.addAndGet(TimeUnit.SECONDS.toNanos(6));
    timers.runDue();
    assertThat(events).containsExactly("2 ping");
    passSeconds(2);
    assertThat(events).containsExactly("2 ping", "10 ping", "10 suspect");
  }

  /** As in a busy process whose selector thread is starved. */
  @Test
  void answerThatLiesUnread_isNoSilence() {
    detector.start();
    detector.onSent();
    passSeconds(1);
    unread = () -> detector.onReceived(false);
    passSeconds(30);
    assertThat(events).isEmpty();
    assertThat(detector.isSuspect()).isFalse();
  }

  @Test
  void unreadEndOfStream_isNotPinged() {
    detector.start();
    unread = detector::stop;
    passSeconds(30);
    assertThat(events).isEmpty();
    assertThat(timers.isEmpty()).isTrue();
  }

  @Test
  void stopped_isSilent() {
    detector.start();
    detector.stop();
    detector.missedSince(nanos(1));
    passSeconds(60);
    assertThat(events).isEmpty();
  }

  private void passSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now.addAndGet(TimeUnit.SECONDS.toNanos(1));
      timers.runDue();
    }
  }

  private long seconds() {
    return TimeUnit.NANOSECONDS.toSeconds(now.get());
  }

  private static long nanos(int seconds) {
    return TimeUnit.SECONDS.toNanos(seconds);
  }
}
