package io.millrace.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The examples at the end of help texts. A command shows the lines that run it or its subcommands.
final class Examples {
  static final List<String> LINES =
      """
      millrace server --data ./data --set log.retention.ms=3d
      millrace server --config server.properties --heap 2g
      millrace topic list 'orders*' --sizes
      millrace topic create orders -p 6 -c retention.ms=7d -c retention.bytes=1GB
      millrace topic describe orders -b kafka1:9092
      millrace topic set orders cleanup.policy=compact --partitions 12
      millrace topic unset orders retention.ms
      millrace topic trim orders --before -7d
      millrace topic delete 'test-*' --yes
      millrace topic delete secrets --purge
      millrace topic undelete orders --as orders-restored
      echo hello | millrace produce orders -k customer-7
      millrace produce orders -s : lines.txt
      millrace produce orders -i jsonl orders.jsonl --transaction
      millrace produce mails --deliver-at +2h reminders.txt
      millrace consume orders --from -1h -o '%d %k %v\\n'
      millrace consume orders -g billing -f
      millrace consume mails --queue mailing --from start -n 10
      millrace consume orders -o jsonl > orders.jsonl
      millrace tail orders
      millrace tail orders -n 100 --key 'customer-7*'
      millrace find orders --key customer-7 -o json
      millrace copy orders.dead orders --new-times
      millrace copy orders orders --to-bootstrap other:9092 -f
      millrace group list --lagging
      millrace group describe billing
      millrace group lag billing --max-seconds 60
      millrace group seek billing --to earliest --topics orders
      millrace group seek billing --to-file offsets.csv --yes
      millrace group export billing > offsets.txt
      millrace group set mailing share.order=key share.retry.backoff.ms=1s
      millrace group set mailing errors.deadletterqueue.topic.name=dlq.mails
      millrace group unset mailing share.order
      millrace group redrive mailing --dry-run
      millrace group redrive mailing --from start --key 'customer-7*'
      millrace group delete billing
      millrace schema list 'orders-*' --versions
      millrace schema get orders-value 2
      millrace schema add orders-value order.proto -r money.proto=money
      millrace schema check orders-value order.avsc
      millrace schema set orders-value compatibility=FULL_TRANSITIVE
      millrace schema delete orders-value 2 --yes
      millrace config get 1 'log.*'
      millrace config set all log.retention.ms=3d
      millrace user list
      millrace user add alice --config admin.properties
      millrace user delete alice
      millrace user groups
      millrace user join alice ops
      millrace user leave alice ops
      millrace whoami --config alice.properties
      millrace acl list alice
      millrace acl add alice read,write 'topic:orders-*'
      millrace acl check alice write topic:orders-eu
      millrace acl delete alice write 'topic:orders-*'
      millrace profile list
      millrace profile add live -b kafka1:9093 --config live.properties
      millrace profile use live
      millrace profile delete live
      millrace console --profile live
      millrace completion > ~/.millrace-completion.bash
      millrace cluster up --brokers 3 --data ./cluster
      millrace cluster status -b host1:9092
      millrace cluster check --strict -o json
      millrace cluster add-voter --voter 4@host4:9093
      millrace cluster replicate --factor 3
      millrace cluster balance --wait
      millrace cluster move orders 0 --to 4,2,3
      millrace cluster can-stop 3 --wait
      millrace cluster maintenance 3
      millrace cluster drain 4
      millrace cluster remove-voter 3
      millrace cluster remove 4
      millrace mirror check --from kafka1:9092
      millrace mirror add old --from kafka1:9092 --exclude-topics scratch
      millrace mirror status
      millrace mirror verify old --topics orders
      millrace mirror pause old
      millrace mirror resume old
      millrace mirror promote old
      millrace mirror failover east --yes
      millrace mirror reverse west --from west1:9092
      millrace mirror remove old
      millrace table list
      millrace table status orders
      millrace table drop orders --yes
      millrace backup status
      millrace backup verify --from s3://my-bucket/logs --data
      millrace backup skip-lost --topic orders
      millrace restore --from s3://my-bucket/logs
      millrace restore --from s3://my-bucket/logs --topic orders --until -2h
      millrace log dump ./data -p orders-0 --records
      millrace log verify ./data
      millrace import --from /var/lib/kafka --to ./data
      millrace export --from ./data --to /var/lib/kafka
      """
          .lines()
          .toList();

  private Examples() {}

  /// Adds examples to the help of a command and of its subcommands.
  static void addTo(CommandLine command) {
    command.getSubcommands().values().forEach(Examples::addTo);
    String name = command.getCommandSpec().qualifiedName().replaceFirst(" ls$", " list");
    List<String> own = LINES.stream().filter(line -> (line + " ").contains(name + " ")).toList();
    if (!own.isEmpty() && name.contains(" ")) {
      // A section of its own, since picocli would wrap the lines of a footer.
      String text = "\nExamples:\n  " + String.join("\n  ", own) + "\n";
      command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST, _ -> text);
    }
  }
}
