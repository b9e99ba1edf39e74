# `./dev check --slow`: runs parts of the slow tier, and keeps the last result of each. POSIX sh,
# sourced by ./dev, whose functions build and test. docs/internals/releasing.md explains the table.
#
# The file of results has a line for each part, with tabs between these fields. Files of several
# machines may be joined, and then the latest line of a part counts.
#
#    1    part
#    2    time of the result, in UTC
#    3    commit
#    4    checksum of the code
#    5    settings of the call
#    6    "passed", or else all that keeps the run from counting
#    7-9  tests that passed, failed and were skipped
#   10    minutes
#   11    why tests were skipped

results=.fireweed/slow-results.tsv
part_logs=.fireweed/slow-logs
unfinished_parts=$root/.fireweed/unfinished

check_slow() {
  mkdir -p $part_logs
  : >>$results
  settings=
  built_code=
  case ${1:--} in
    --table)
      [ $# -eq 1 ] || fail "--table runs nothing, so it does not accept '$2'" 2
      print_table "$(whole_tier)"
      ;;
    --afresh)
      shift
      read_settings "$@"
      build_if_changed
      [ ! -s $results ] || cp $results $results.old
      : >$results
      rm -rf "$unfinished_parts"
      check_due_parts "$@"
      ;;
    -*)
      read_settings "$@"
      check_due_parts "$@"
      ;;
    *) check_named_parts "$@" ;;
  esac
}

# Any setting may leave tests out or shorten them, unless it is known not to.
read_settings() {
  require_settings 'check --slow takes parts, --afresh or --table,' "$@"
  settings=$(printf '%s' "$*" | tr '\t\n|' '   ')
  narrowed=
  for setting; do
    case $setting in
      -Djobs=* | -Dtimes=[1-9]* | -Draft.scripts=*) ;;
      *) narrowed=narrowed ;;
    esac
  done
}

# Parts are also named to try a change, so their tests alone decide the exit code.
check_named_parts() {
  named_parts=
  while [ $# -gt 0 ] && [ "${1#-}" = "$1" ]; do
    require_part "$1"
    named_parts="$named_parts $1"
    shift
  done
  read_settings "$@"
  all_passed=true
  for part in $named_parts; do
    check_part "$@"
    [ -z "$failure" ] || all_passed=false
  done
  print_table "$named_parts" || :
  $all_passed
}

check_due_parts() {
  ran=false
  for part in $(whole_tier); do
    is_due || continue
    check_part "$@"
    ran=true
  done
  if ! $ran && print_table "$(whole_tier)" | grep -F '(other code)' >/dev/null; then
    say 'no part has run, because each has a result, but some results are of other code
hint: ./dev check --slow --afresh'
    print_table "$(whole_tier)" || :
    return 1
  fi
  print_table "$(whole_tier)"
}

# A pass outlasts changes of the code, so that a fix does not cost the whole tier. A failure is kept
# until the code or the call differs, so that a run which is often interrupted still gets on.
is_due() {
  last_results | SETTINGS=$settings awk -F '\t' -v part="$part" -v code="$(code_checksum)" '
    $1 == part {
      same_call = $5 == ENVIRON["SETTINGS"]
      if ($6 == "passed") kept = same_call || ENVIRON["SETTINGS"] ~ /^(-Djobs=[0-9]+)?$/
      else kept = same_call && $4 == code && $6 !~ /unfinished|code changed/
    }
    END { exit kept }'
}

# Runs and records $part. Sets failure, which is empty if its tests have passed.
check_part() {
  build_if_changed
  commit=$(git rev-parse --short HEAD 2>/dev/null) || commit=unknown
  uncommitted=
  [ -z "$(uncommitted_code | cut -c 1)" ] || uncommitted='uncommitted code'
  say "running the part $part"
  # This line stays if the run is killed, so that an earlier pass cannot hide a part that hangs.
  record unfinished 0 0 0 0 ''
  began=$(date +%s)
  judge run_part "$@" || :
  minutes=$((($(date +%s) - began + 59) / 60))
  read -r passed _ failed _ skipped _ <<TEXT
$(totals)
TEXT
  failure=
  if [ -n "$failed_run" ]; then
    failure='ended early'
  elif [ "$failed" -gt 0 ]; then
    failure=failed
  elif [ "$passed" -eq 0 ]; then
    failure='no test passed'
    say "the part $part has passed no test
hint: install what its tests need; see docs/internals/testing.md"
  fi
  changed=
  [ "$(code_checksum)" = "$built_code" ] || changed='code changed meanwhile'
  result=
  for flaw in "$failure" "$narrowed" "$uncommitted" "$changed"; do
    [ -z "$flaw" ] || result=${result:+$result, }$flaw
  done
  record "${result:-passed}" "$passed" "$failed" "$skipped" $minutes "$(skip_reasons | abridge)"
  { cat "$log" && failures && skip_reasons | sed 's/^ */skipped: /'; } >"$part_logs/$part.log"
  say "the part $part took $minutes min; its log is $part_logs/$part.log"
}

build_if_changed() {
  [ "$(code_checksum)" != "$built_code" ] || return 0
  built_code=$(code_checksum)
  build_and_check_format
}

# The code is all but the documents, which are the folder docs and the files *.md.
code_checksum() {
  {
    git ls-tree -r HEAD 2>/dev/null | awk -F '\t' '$2 !~ /^"?docs\/|\.md"?$/'
    uncommitted_code
  } | cksum | tr ' ' -
}

# Without git, the code of each call counts as new.
uncommitted_code() {
  set -- -- . ':!docs' ':!*.md'
  {
    git diff --no-ext-diff HEAD "$@" &&
      git ls-files -z -o --exclude-standard "$@" | xargs -0 -r cksum -- || echo $$
  } 2>/dev/null
}

# The tests of these parts mostly wait, so they run side by side, whichever name has selected them.
waiting_parts='data copy node-pods emergencies'

run_part() {
  share_build
  wait $archiver || :
  for waiting in $waiting_parts; do classes_of "$waiting"; done >.fireweed/data-classes
  scenarios=$(classes_of "$part" | grep -x -F -f .fireweed/data-classes || :)
  others=$(classes_of "$part" | grep -v -x -F -f .fireweed/data-classes | paste -s -d , -)
  [ -z "$scenarios" ] || run_side_by_side "$@"
  [ -z "$others" ] || run_tests -Dslow=true -Dtest="$others" "$@"
}

# Each finished class leaves its report in a folder that is named after the code and the call. So
# the same call goes on where it was interrupted.
run_side_by_side() {
  state=$(printf '%s\n' "$built_code" "$part" "$@" | cksum)
  unfinished=$unfinished_parts/${state%% *}
  scenario_path=$(printf '%s/target/test-classes:' "$root/tests/it" "$root/cli" "$root/tools/backup")
  # shellcheck disable=SC2086
  (cd tests/it && exec "$jdk/bin/java" $shared_jvm -Dslow=true -Dfireweed.root="$root" \
    -Dfireweed.jar="$class_path" -Dfireweed.archive="$archive" \
    -Dfireweed.flags="$(printf '%s ' $flags)" "$@" \
    -cp "$scenario_path$(cat target/class-path)" \
    io.fireweed.it.runner.DataPart "$unfinished" $scenarios)
  # A stray System.exit(0) must not pass for the end, so the JVM ends with 80, as that of the gate.
  [ $? -eq 80 ] || : >.fireweed/check.failed
  mkdir -p tests/it/target/surefire-reports
  find "$unfinished" -name 'TEST-*.xml' -exec cp -t tests/it/target/surefire-reports {} + ||
    : >.fireweed/check.failed
  [ -e .fireweed/check.failed ] || rm -r "$unfinished"
}

# Prints lines of a count and a reason, the most frequent first. For a failed assumption, Surefire
# may give a stack trace in place of a message.
skip_reasons() {
  reports -exec awk '
    /<testcase / { class = $0; sub(/.* classname="/, "", class); sub(/".*/, "", class) }
    /^ *<skipped[ \/>]/ {
      why = $0
      if (sub(/^[^>]* message="/, "", why)) sub(/("|&#10;).*/, "", why)
      else if (!sub(/^[^>]*>[^ ]*: /, "", why)) why = ""
      else if (why == "") getline why # AssertJ begins with a line break.
      sub(/^Assumption failed:? */, "", why)
      gsub(/&lt;/, "<", why); gsub(/&gt;/, ">", why); gsub(/&quot;/, "\"", why)
      gsub(/&apos;/, "\047", why); gsub(/&amp;/, "\\&", why); gsub(/[\t\r|]/, " ", why)
      sub(/.*\./, "", class)
      print (why ~ /^(assumption is not (true|false))?$/ ? "no reason given in " class : why)
    }' {} + | sort | uniq -c | sort -s -k 1,1nr
}

# Makes one line of the first five reasons, with twenty words of each.
abridge() {
  awk '
    NR > 5 { rest += $1; next }
    {
      printf "%s%d:", (NR > 1 ? "; " : ""), $1
      for (i = 2; i <= NF && i <= 21; i++) printf " %s", $i
      if (i <= NF) printf " ..."
    }
    END { if (rest) printf "; %d: see the log", rest }'
}

# Replaces the line of $part. The arguments are the fields from 6 on.
record() {
  {
    awk -F '\t' -v part="$part" '$1 != part' $results
    printf '%s\n' "$part" "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$commit" "$built_code" "$settings" "$@" |
      paste -s -
  } >$results.next
  sync $results.next
  mv $results.next $results
}

# An editor may have removed the tab before an empty last field. A shorter line is no result.
last_results() {
  awk -F '\t' '
    NF >= 10 && $2 >= time[$1] { time[$1] = $2; last[$1] = $0 }
    END { for (part in last) print last[part] }' $results
}

# Prints the parts $1 as a table in Markdown, and then their totals. Fails unless each has passed.
print_table() {
  last_results | PARTS=$1 awk -F '\t' -v code="$(code_checksum)" '
    BEGIN { row = "| %-12s | %-22s | %-14s | %6s | %6s | %7s | %7s | %s |\n" }
    { last[$1] = $0 }
    END {
      printf row, "part", "commit", "result", "passed", "failed", "skipped", "minutes", "why skipped"
      printf row, "---", "---", "---", "--:", "--:", "--:", "--:", "---"
      count = split(ENVIRON["PARTS"], parts, " ")
      for (i = 1; i <= count; i++) {
        $0 = last[parts[i]]
        other = NF && $4 != code
        result = NF ? $6 ($5 == "" ? "" : " (" $5 ")") : "not run"
        printf row, parts[i], $3 (other ? " (other code)" : ""), result, $7, $8, $9, $10, $11
        if ($6 == "passed") { clean++; earlier += other }
        passed += $7; failed += $8; skipped += $9
      }
      printf "\nParts with a clean pass: %d of %d", clean, count
      print (earlier ? ", " earlier " of them on other code." : ".")
      printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped
      exit clean < count
    }'
}
