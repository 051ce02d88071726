package io.millrace.cli.text;

/// The one-sentence summary of each command. `millrace --help` lists these constants, because
/// reading the commands' annotations would take longer than the rest of a start.
public final class Summary {
  public static final String SERVER =
      "Starts a broker. Without any configuration it serves on 127.0.0.1:9092.";
  public static final String TOPIC = "Lists, creates, changes and deletes topics.";
  public static final String PRODUCE = "Sends records: the lines of files, or of standard input.";
  public static final String CONSUME = "Prints records, and stops where the topic ends.";
  public static final String TAIL =
      "Prints the last ten records of each partition, or as many as -n says, and then follows the topic.";
  public static final String GROUP =
      "Lists consumer groups and queues, explains their lag, and changes their offsets and settings.";
  public static final String FIND =
      "Prints the newest record of a key. Searches backwards from the end.";
  public static final String COPY =
      "Copies records to another topic, with their keys, headers and times: to another"
          + " cluster, or from dead letters back to where they came from.";
  public static final String SCHEMA =
      "Lists, shows, adds, checks and deletes the schemas of a registry.";
  public static final String CONFIG = "Shows and changes the settings of brokers while they run.";
  public static final String USER = "Manages SCRAM users, and the groups of users.";
  public static final String WHOAMI = "Shows who the cluster takes you for, with your groups.";
  public static final String ACL = "Lists, adds, deletes and checks ACLs.";
  public static final String PROFILE =
      "Names clusters, and chooses the one that commands work with.";
  public static final String CONSOLE =
      "Serves a console for the browsers of this machine, until Ctrl-C. It has your permissions.";
  public static final String COMPLETION =
      "Prints a script for bash, zsh or fish: source <(millrace completion)";
  public static final String CLUSTER =
      "Starts a local cluster, shows and checks a cluster, and changes its nodes.";
  public static final String MIRROR =
      "Copies another cluster with equal offsets, to move in from Kafka or to survive the loss of a site.";
  public static final String TABLE = "Shows and drops the Iceberg tables of topics.";
  public static final String BACKUP =
      "Shows how far the backup and the object store are, and verifies a backup.";
  public static final String RESTORE =
      "Fills an empty cluster from the backup of another, and returns before the old records are read.";
  public static final String LOG = "Inspects the files of a stopped broker without changing them.";
  public static final String EXPORT =
      "Copies the data of a stopped node to a directory on which Apache Kafka starts.";
  public static final String IMPORT =
      "Imports the topics, records, groups and transactions of a stopped Apache Kafka"
          + " (3.7 or newer, KRaft) that keeps its metadata on the same machine. Kafka's files"
          + " stay as they are.";
  public static final String BENCH =
      "Runs the benchmarks beside Apache Kafka (`millrace bench --help`).";
  public static final String CHAOS =
      "Tests a cluster of processes under faults (`millrace chaos --help`).";

  private Summary() {}
}
