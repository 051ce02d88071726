#!/usr/bin/env bash
# Mixed work by kcat, which is librdkafka, until SIGTERM: files of lines with every codec, transactions, a group whose members
# come and go, and metadata. SoakRun explains the lines that it prints.
# Lines are written whole, since several programs share the output.
# Usage: kcat.sh BOOTSTRAP TOPIC
set -um # each background job is a process group, which can be ended as a whole
bootstrap=$1 topic=$2 next=0 running=1
work=$(mktemp -d)
trap 'running=' TERM
trap 'for job in $(jobs -p); do kill -- "-$job" 2>/dev/null; done; rm -rf "$work"' EXIT
complaints() { sed -unE "s/^%[0-9]+\|[0-9.]+\|([A-Z]+)\|[^|]*\| */error $1 \1 /p; s/^% (ERROR|Fatal|Delivery)/error $1 \1/p" | cut -c1-300; }

# LIFE-SECONDS: a member that is killed and comes back. One that left in an orderly way would skip records: while librdkafka
# closes a consumer, the end of a transaction moves the offset to commit, past records that were fetched and not yet given out.
member() {
  while [[ -e $work/running ]] && kill -0 $$; do
    timeout --foreground -s KILL "$1" kcat -b "$bootstrap" -G "$topic-group" -u -q -X auto.offset.reset=earliest -X session.timeout.ms=10000 \
      -X auto.commit.interval.ms=1000 -f 'read group %p %o %s\n' "$topic" 2> >(complaints consume) |
      sed -unE 's/^((\S+ ){4}\S+).*/\1/p'
  done
}
touch "$work/running"
member 3600 &
member 45 &

codecs=(none gzip snappy lz4 zstd)
for ((round = 0; running; round++)); do
  count=200 first=$next
  next=$((next + count))
  awk -v a="$first" -v b="$next" 'BEGIN { pad = sprintf("%700s", ""); gsub(/ /, "x", pad); for (i = a; i < b; i++) print i % 97 "|" i " " substr(pad, 1, i % 700) }' >"$work/lines"
  options=(-X enable.idempotence=true -z "${codecs[round % 5]}")
  ((round % 7 != 6)) || options=(-X "transactional.id=$topic-kcat" -X transaction.timeout.ms=30000)
  # A producer that ends in the middle of a restart has not failed for good: its lines count neither way.
  if kcat -b "$bootstrap" -P -t "$topic" -K'|' "${options[@]}" <"$work/lines" 2> >(complaints produce); then
    echo "acked $(seq -s ' ' "$first" $((next - 1)))"
  else
    echo "error produce exit $?"
  fi
  if kcat -b "$bootstrap" -L -t "$topic" >/dev/null 2> >(complaints metadata); then echo 'did metadata'; fi
  sleep 5
done
sleep 30 # what was written last is read, too
rm "$work/running"
