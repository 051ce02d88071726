package io.millrace.storage.flush;

/// Decides whether the busy logs of a directory bypass the journal.
///
/// A disk that is short of bytes a second is twice as fast that way. One that is short of
/// operations, or whose fsync is slow, is faster with the journal. No property of a volume tells
/// which it is, so this tries the other way now and then, and compares the throughput.
///
/// It sees one window of the [DirectoryLoad] after the other.
final class BypassChoice {
  /// Writing half the bytes is worth some throughput. Between the two shares the choice stays.
  private static final double ENTER_SHARE = 0.75;

  private static final double LEAVE_SHARE = 0.6;

  private static final int TRIAL_WINDOWS = 2;

  /// The windows between two trials. They double while the trials confirm the choice.
  private static final int MIN_PAUSE = 8;

  private static final int MAX_PAUSE = 256;

  private boolean prefersBypass = true;
  private int pause = MIN_PAUSE;
  private int window;
  private double usualRate;
  private double trialRate;
  private boolean isContradicted;

  /// Takes the throughput of a window. Returns whether busy logs bypass the journal in the next.
  boolean next(double rate) {
    window++;
    if (window > pause) {
      trialRate += rate / TRIAL_WINDOWS;
    } else if (window > pause - 2 * TRIAL_WINDOWS) {
      usualRate += rate / (2 * TRIAL_WINDOWS);
    }
    if (window == pause + TRIAL_WINDOWS) {
      judge();
    }
    return prefersBypass == (window < pause);
  }

  /// A single trial may have met a change of the load, so it takes two in a row to switch.
  private void judge() {
    boolean isOtherBetter =
        prefersBypass ? usualRate < LEAVE_SHARE * trialRate : trialRate >= ENTER_SHARE * usualRate;
    prefersBypass ^= isOtherBetter && isContradicted;
    isContradicted = isOtherBetter && !isContradicted;
    pause = isOtherBetter ? MIN_PAUSE : Math.min(2 * pause, MAX_PAUSE);
    window = 0;
    usualRate = 0;
    trialRate = 0;
  }
}
