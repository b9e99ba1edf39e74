# Shared by the launchers in this folder, and by ./dev. POSIX sh; only defines functions.
#
#   start TOOL SCRIPT MAIN MODE ARG...   run the main class; never returns. MODE: see choose_flags
#   publish FOLDER STAMP                 make what Maven left in cli/FOLDER the build that runs
#
# Layout. From a release: ROOT/lib holds the jars and ROOT/runtime may hold a JDK; that of a package
# has ahead-of-time caches in ROOT/cache, which packaging/train made. From a checkout
# (ROOT/pom.xml): ROOT/.fireweed/dist/ID/lib holds the jars of one build, named by their checksum and
# never changed; ROOT/.fireweed/dist/current names the build that runs, and is as old as the moment
# its sources were read. A source file or folder newer than that is built first.
#
# Environment.
#   FIREWEED_JAVA_HOME   the JDK to use, before every other
#   FIREWEED_JAVA_OPTS   more options for the JVM, after ours: the last one wins
#   FIREWEED_JVM_DIRS    folders that hold JDKs, in place of the system's; separated by colons
#   FIREWEED_CACHE_DIR   where class-data archives are kept
#   FIREWEED_ARCHIVE     "off": neither use nor make a class-data archive or a cache
#   FIREWEED_BUILD       "off": run the build there is, even if the sources are newer

oldest_jdk=25
# A launcher may set another limit for the heap than its mode has.
heap=
# A build is over before the second compiler has earned what it takes.
maven_tuning='-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=200m -Xms512m'
built_modules='foundation/format foundation/host foundation/api foundation/net
  member/raft member/storage member/server
  tools/client tools/store tools/archive tools/settings tools/backup tools/kubernetes tools/restore
  tools/undo tools/recovery tools/setup tools/agent cli'

say() {
  printf '%s: %s\n' "$tool" "$1" >&2
}

die() {
  say "$1"
  exit 1
}

# Sets mode for a call that reads every file it names: short, or long if one of them is large.
mode_by_size() {
  mode=short
  for word; do
    word=${word%@rev:*}
    for file in "$word" "$word/member/snap/db"; do
      if [ -f "$file" ] && [ -r "$file" ] && [ "$(wc -c <"$file")" -gt 50000000 ]; then
        mode=long
      fi
    done
  done
}

# Sets root to the folder above the one that holds $1, a path that is no symbolic link.
find_root() {
  root=$(CDPATH='' cd -P -- "${1%/*}/.." && pwd -P) || exit 1
}

# Reads $1/release, without starting a JVM: sets feature (25) and runtime (25.0.3+9-LTS).
read_release() {
  feature=0
  runtime=
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in
      JAVA_VERSION=*)
        feature=${line#*\"}
        feature=${feature%%[!0-9]*}
        ;;
      JAVA_RUNTIME_VERSION=*) runtime=$line ;;
    esac
  done <"$1/release"
  [ "${feature:-0}" -gt 0 ]
}

# Is the JDK in $1 ($2 says where the name came from) new enough? Else adds a line to looked_at.
try_jdk() {
  if read_release "$1" && [ "$feature" -ge "$oldest_jdk" ]; then
    jdk=$1
    return 0
  fi
  if [ "${feature:-0}" -gt 0 ]; then
    found="is Java $feature"
  elif [ ! -d "$1" ]; then
    found="is not there"
  else
    found="has no bin/java, or no readable release file"
  fi
  looked_at="$looked_at
  $2: $1 $found"
  return 1
}

# Sets jdk to the first usable one, or says what was looked at and exits.
find_jdk() {
  looked_at=
  jdk=
  if [ -n "${FIREWEED_JAVA_HOME:-}" ]; then
    try_jdk "$FIREWEED_JAVA_HOME" FIREWEED_JAVA_HOME && return
    die "FIREWEED_JAVA_HOME does not name a JDK from $oldest_jdk on; looked at:$looked_at"
  fi
  if [ -d "$root/runtime" ]; then
    try_jdk "$root/runtime" "beside the program" && return
  fi
  if [ -n "${JAVA_HOME:-}" ]; then
    try_jdk "$JAVA_HOME" JAVA_HOME && return
  else
    looked_at="$looked_at
  JAVA_HOME: not set"
  fi
  if on_path=$(command -v java); then
    on_path=$(readlink -f -- "$on_path" 2>/dev/null || printf '%s' "$on_path")
    try_jdk "${on_path%/bin/java}" "java on the PATH" && return
  else
    looked_at="$looked_at
  PATH: no java"
  fi
  ifs=$IFS
  IFS=:
  for folder in ${FIREWEED_JVM_DIRS-/usr/lib/jvm:/usr/java:/opt/java:/Library/Java/JavaVirtualMachines}; do
    IFS=$ifs
    any=
    for candidate in "$folder"/*/ "$folder"/*/Contents/Home/; do
      [ -e "${candidate}release" ] || continue
      any=yes
      try_jdk "${candidate%/}" "$folder" && return
    done
    [ -n "$any" ] || looked_at="$looked_at
  $folder: no JDK"
  done
  IFS=$ifs
  die "needs a JDK from $oldest_jdk on and found none; looked at:$looked_at
hint: install one (Debian: apt install openjdk-25-jdk-headless; others: https://adoptium.net) or set FIREWEED_JAVA_HOME"
}

# Sets lib to the folder of the jars; builds them first in a checkout whose sources are newer.
find_lib() {
  if [ ! -e "$root/pom.xml" ]; then
    lib=$root/lib
    find_jar || die "no fireweed-cli jar in $lib: the installation is not complete"
    return
  fi
  dist=$root/.fireweed/dist
  if [ "${FIREWEED_BUILD:-}" = off ]; then
    [ -e "$dist/current" ] || die "nothing is built in $root, and FIREWEED_BUILD=off"
  elif is_stale; then
    build
  fi
  read_current
}

read_current() {
  IFS= read -r id <"$dist/current" || die "cannot read $dist/current"
  lib=$dist/$id/lib
  find_jar || die "the build in $lib is gone; remove $dist/current to build again"
}

# Sets class_path to the one jar whose manifest names the others.
find_jar() {
  for class_path in "$lib"/fireweed-cli-*.jar; do
    [ -e "$class_path" ] && return
  done
  return 1
}

# Java keeps each jar open, and without them it cannot even report that it has run out of files.
require_open_files() {
  # shellcheck disable=SC3045
  most=$(ulimit -H -n 2>/dev/null) || return 0
  case $most in '' | *[!0-9]* | ????*) return 0 ;; esac
  set -- "$lib"/*.jar
  [ "$most" -ge $(($# + 32)) ] ||
    die "this process is limited to $most open files, and needs at least $(($# + 32)) to start
hint: raise the limit with ulimit -n, or with LimitNOFILE= in a systemd unit"
}

is_stale() {
  [ -e "$dist/current" ] || return 0
  set -- "$root/pom.xml" "$root/.mvn" "$root/tools/ui/pom.xml" \
    "$root/tools/ui/package-lock.json" "$root/tools/ui/src"
  for module in $built_modules; do
    set -- "$@" "$root/$module/pom.xml" "$root/$module/src/main"
  done
  [ -n "$(find "$@" -newer "$dist/current" -print -quit 2>/dev/null)" ]
}

build() {
  command -v mvn >/dev/null || die "must be built first, and there is no mvn on the PATH
hint: install Maven 3.10 or newer: https://maven.apache.org/install.html"
  mkdir -p "$dist" 2>/dev/null || die "must be built first, and $dist cannot be written"
  take_lock "$dist/building"
  if is_stale; then
    if [ -e "$dist/current" ]; then
      say "the sources are newer than the build; building again"
    else
      say "first use of this checkout: building it, once"
    fi
    stamp=$dist/stamp.$$
    : >"$stamp"
    if ! (cd "$root" && run_maven) </dev/null >"$dist/build.log" 2>&1; then
      cat "$dist/build.log" >&2
      rm -f "$stamp"
      drop_lock
      die "the build failed; the messages are above"
    fi
    publish target/quick "$stamp"
    read_current
    choose_flags short
    name_archive
    [ "${FIREWEED_ARCHIVE:-}" = off ] || make_archive
    # Archives of builds that are gone serve nobody.
    find "$root/.fireweed/archives" -name '*.jsa*' -prune ! -name "${archive##*/}" -mmin +60 \
      -exec rm -rf {} + 2>/dev/null || :
    say "built"
  fi
  drop_lock
}

# Maven's own libraries use what newer JVMs warn about; two options keep it quiet.
run_maven() {
  JAVA_HOME=$jdk \
    MAVEN_OPTS="$maven_tuning --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}" \
    mvn -q -Dquick -pl cli -am package
}

# A lock is a folder that holds the process id of its owner; one whose owner is gone is taken over.
take_lock() {
  lock=$1
  waited=0
  until mkdir "$lock" 2>/dev/null; do
    owner=
    [ ! -r "$lock/owner" ] || IFS= read -r owner <"$lock/owner" || :
    if [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; then
      rm -rf "$lock"
      continue
    fi
    [ $waited -ne 0 ] || say "another call is building; waiting for it"
    waited=$((waited + 1))
    [ $waited -lt 900 ] || die "gave up waiting for $lock; remove it if no build is running"
    sleep 1
  done
  printf '%s\n' $$ >"$lock/owner"
  trap 'rm -rf "$lock"; exit 130' INT
  trap 'rm -rf "$lock"; exit 143' TERM HUP
}

drop_lock() {
  rm -rf "$lock"
  trap - INT TERM HUP
}

# Copies the jars of cli/$1 into a folder named by their checksum, then makes it the current one. The
# file $2, as old as the start of the build, becomes the mark that sources are compared with.
publish() {
  dist=$root/.fireweed/dist
  stage=$dist/stage.$$
  mkdir -p "$stage/lib"
  # The jar of an earlier version may still lie beside it.
  cp "$root/cli/$1/fireweed-cli-$("$root/packaging/version").jar" "$stage/lib"
  tr ':' '\n' <"$root/cli/$1/class-path" | while IFS= read -r jar || [ -n "$jar" ]; do
    cp "$jar" "$stage/lib"
  done
  # What the class-data archive is trained on; see learn_all.
  cp "$root/tests/fixtures/src/main/resources/vectors/v34-snapshot.db.gz" "$stage/lib/sample.db.gz"
  id=$(cat "$stage/lib"/* | cksum)
  id=${id%% *}-${id##* }
  if [ -d "$dist/$id" ]; then
    rm -rf "$stage"
  else
    mv "$stage" "$dist/$id"
  fi
  # Writing the name would make the mark younger than the sources that were read: keep its time.
  printf '%s\n' "$id" >"$dist/next.$$"
  touch -r "$2" "$dist/next.$$"
  mv -f "$dist/next.$$" "$dist/current"
  rm -f "$2"
  # A command that still runs may need the jars of an older build: keep those of one day.
  find "$dist" -mindepth 1 -maxdepth 1 -type d -name '*-*' ! -name "$id" -mtime +1 \
    -exec rm -rf {} + 2>/dev/null || :
}

# Sets flags, which every program has, and tuning. SerialGC and compact headers keep the process
# small; -Xlog:disable keeps the JVM's own remarks (about an archive it cannot use, above all) off
# standard output. The archive goes where its addresses fit as they are: elsewhere each of them is
# changed at every start, 50 MiB that no process shares and 0.07 s; the option is one that a later JDK
# may not know. The network's library names its connections after a network card, and warns where
# there is none; nobody reads those names, so it is told one. Short work never needs the second
# compiler. Long work takes seconds, in which the compiler competes with it: not inlining again what
# is compiled already halves the compiler's time and costs the work nothing. Tools keep no log:
# libraries are told so before they start one. A server may take half of the machine's memory, and
# ends rather than go on after a failed allocation: another member, or the next start, does better.
# G1, because entries of the log live just long enough to grow old: a serial collector stops the
# server every 20 ms and never gives them back. What the compilers and the network took from the
# system at the start goes back to it.
choose_flags() {
  flags='-XX:+UseCompactObjectHeaders -XX:-UsePerfData -Xlog:disable
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8
    -Dio.netty.machineId=00:00:00:00:00:00:00:01 -Dio.netty.processId=1
    -Dio.netty.jfr.enabled=false -Dio.netty.osClassifiers='
  # Reflection generates no classes: it is used while libraries set themselves up, and for little else.
  flags="$flags -Djdk.reflect.useNativeAccessorOnly=true"
  # At its exit the JVM would wait 0.3 s for the thread that polls a store's sockets.
  [ "$feature" -ne 25 ] || flags="$flags -XX:UserThreadWaitAttemptsAtExit=0
    -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0"
  no_log='-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider
    -Dslf4j.internal.verbosity=WARN'
  # 256 MiB, or half of the memory if that is less. In a container, the memory is its limit.
  tool_heap='-XX:+UseSerialGC -XX:ErgoHeapSizeLimit=256m -XX:MaxRAMPercentage=50'
  case $1 in
    short)
      tuning="$tool_heap -XX:TieredStopAtLevel=1 $no_log"
      # Netty sets up only the kind of allocator that gRPC uses.
      tuning="$tuning -Dio.netty.allocator.type=pooled"
      ;;
    timer)
      # A run that takes a full snapshot makes many passes, as a recovery does; a run without one ends
      # before the compilers have much to do. Only the second compiler digests and encrypts in
      # hardware, so it starts early for the ciphers.
      choose_flags recovery
      tuning="$tuning -Xmn16m -Dio.netty.allocator.type=pooled
        -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.*::*,0.05
        -XX:CompileCommand=CompileThresholdScaling,sun.security.util.math.*::*,0.05"
      ;;
    agent)
      # It lasts, and is to stay small: a young generation that caches hold, an old one that shrinks
      # again, and what the compilers took goes back to the system.
      choose_flags long
      tuning="$tuning -XX:NewSize=12m -Xms24m -XX:MinHeapFreeRatio=10 -XX:MaxHeapFreeRatio=20
        -XX:MarkSweepDeadRatio=0 -XX:-ShrinkHeapInSteps -XX:+ExitOnOutOfMemoryError -XX:TrimNativeHeapInterval=10000
        -XX:FreqInlineSize=100 -Dio.netty.allocator.type=pooled -Dio.netty.leakDetection.level=disabled"
      # For many clusters: each connection has a thread, whose caches of buffers would take 0.1 MB of
      # the heap. Each collection visits all threads, so the young generation grows with the old one.
      tuning="$tuning -Dio.netty.allocator.smallCacheSize=0 -Dio.netty.allocator.normalCacheSize=0
        -XX:MaxNewSize=32m"
      export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
      ;;
    long) tuning="$tool_heap -XX:InlineSmallCode=500 $no_log" ;;
    recovery)
      # Many passes, each for a second or two: what a loop would gain, its compiler has taken before.
      choose_flags long
      tuning="$tuning -XX:FreqInlineSize=100 -XX:LoopUnrollLimit=0 -XX:-PartialPeelLoop -XX:-LoopUnswitching
        -XX:-SplitIfBlocks -XX:Tier3InvocationThreshold=1000 -XX:Tier3MinInvocationThreshold=500
        -XX:Tier3CompileThreshold=6000"
      # These read or write one number in a mapped file. Apart from their callers they are compiled
      # well at once; inside each caller they would be slow for seconds, and compiled many times.
      tuning="$tuning -XX:CompileCommand=quiet"
      for accessor in 'format.bbolt.LittleEndian::*' 'format.schema.RevisionKey::*At' \
        'archive.rows.RowLedger::*At' 'archive.rows.NewestPlaces::word'; do
        tuning="$tuning -XX:CompileCommand=dontinline,io.fireweed.$accessor"
      done
      ;;
    server)
      tuning='-XX:+UseG1GC -Xms32m -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError
        -XX:TrimNativeHeapInterval=10000 -Dio.netty.leakDetection.level=disabled'
      # With less inlining the second compiler is done in a third of the time.
      tuning="$tuning -XX:InlineSmallCode=500 -XX:FreqInlineSize=100"
      # Left alone, G1 doubles a small heap whenever it works for 1 % of the time, and keeps it. So
      # the heap grows region by region, and is given back half a minute after the load has gone.
      tuning="$tuning -XX:G1HeapRegionSize=4m -XX:G1PeriodicGCInterval=15000
        -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=40"
      [ "$feature" -ne 25 ] || tuning="$tuning -XX:GCTimeRatio=1
        -XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0"
      export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}"
      ;;
  esac
}

# Sets archive: a name that no other jars, JDK or flags can have, and the folder it is or may be in.
name_archive() {
  key=$(
    {
      printf '%s\n' "$jdk" "$runtime" "$flags" "$lib"
      LC_ALL=C ls -ln "$lib"
    } | cksum
  )
  key=${key%% *}
  folder=${FIREWEED_CACHE_DIR:-$root/.fireweed/archives}
  archive=$folder/$key.jsa
  [ -z "${FIREWEED_CACHE_DIR:-}" ] && [ ! -r "$archive" ] || return 0
  if ! mkdir -p "$folder" 2>/dev/null || [ ! -w "$folder" ]; then
    folder=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/fireweed
    archive=$folder/$key.jsa
  fi
}

# Runs a program once, on the sample where one is named, to learn which classes it loads.
learn() {
  runs=$((runs + 1))
  # shellcheck disable=SC2086
  $limit "$jdk/bin/java" $flags $tuning -Xshare:off \
    -XX:DumpLoadedClassList="$making/classes.$runs" -cp "$class_path" "io.fireweed.cli.$@" \
    </dev/null >/dev/null 2>&1 || :
}

# Runs a member for a moment, on ports that the system chooses, and calls that it answers. Where that
# does not work nobody answers, and what a call needs is loaded, though not all of it, by trying.
learn_calls() {
  any=http://127.0.0.1:0
  # shellcheck disable=SC2086
  "$jdk/bin/java" $flags -XX:+UseSerialGC -Xmx256m -XX:TieredStopAtLevel=1 \
    -XX:DumpLoadedClassList="$making/classes.member" -cp "$class_path" io.fireweed.cli.etcd.Etcd \
    --data-dir "$making/member" --listen-client-urls $any --advertise-client-urls $any \
    --listen-peer-urls $any --initial-advertise-peer-urls $any --initial-cluster default=$any \
    </dev/null >/dev/null 2>"$making/log" &
  member=$!
  address=
  waited=0
  while [ -z "$address" ] && [ $waited -lt 15 ] && kill -0 $member 2>/dev/null; do
    sleep 1
    waited=$((waited + 1))
    address=$(sed -n '/serving client traffic/s/.*"address":"\([^"]*\)".*/\1/p' "$making/log")
  done
  set -- --endpoints="${address:-127.0.0.1:1}" --command-timeout=2s
  learn etcdctl.EtcdCtl "$@" put key value
  learn etcdctl.EtcdCtl "$@" get key
  learn etcdctl.EtcdCtl "$@" get --prefix key --write-out json
  learn etcdctl.EtcdCtl "$@" endpoint status --write-out table
  learn etcdctl.EtcdCtl "$@" member list
  learn etcdctl.EtcdCtl "$@" lease grant 60
  # These would wait for a member without end. The watch is over when the program that it runs fails.
  if [ -n "$address" ] && command -v timeout >/dev/null; then
    limit='timeout -s KILL 20'
    learn etcdctl.EtcdCtl "$@" watch --rev 1 key -- false
    learn etcdctl.EtcdCtl "$@" lock name true
    (cd "$making" && making=. runs=100 && learn_backup) || :
    limit=
  fi
  learn etcdctl.EtcdCtl "$@" snapshot save "$making/saved.db"
  kill $member 2>/dev/null || :
  member=
}

learn_backup() {
  limit='timeout -s KILL 60'
  learn fireweed.Fireweed init repository --encrypt --output kit
  with_backup_calls "$address" learn packaging.ToolTraining
}

# Runs the command after $1 with the calls that train a backup of the member at $1: a base, a segment,
# the way back. `repository` and `kit` are in this folder, as fireweed init made them.
with_backup_calls() (
  at=$1
  shift
  unset ETCDCTL_ENDPOINTS
  cat >backup.yaml <<END
repository: file:repository
cluster:
  name: training
  endpoints: ["http://$at"]
machine-id: training
backup: {same-disk: accept, every: 30s, witness: 1ms, work-dir: state}
keep: {last: 1}
encryption: {recipients: [$(grep -o 'age1[a-z0-9]*' kit | sed 1q)], identity-file: kit}
END
  "$@" 'fireweed backup -c backup.yaml' "etcdctl --endpoints=$at put key other" \
    'fireweed backup -c backup.yaml' 'fireweed points -c backup.yaml' \
    "fireweed restore @latest -c backup.yaml --members back=http://$at"
)

# What the environment tells etcd's programs is not meant for a training, above all where data is.
forget_etcd_settings() {
  for setting in $(env | sed -n 's/^\(ETCD[A-Z0-9_]*\)=.*/\1/p'); do
    unset "$setting"
  done
}

# In a shell of its own. The member ends with this shell, however that ends.
learn_all() (
  forget_etcd_settings
  member=
  trap '[ -z "$member" ] || kill "$member" 2>/dev/null || :' EXIT
  runs=0
  limit=
  sample=$making/sample.db
  gzip -dc "$lib/sample.db.gz" >"$sample" 2>/dev/null || :
  for program in etcdutl.EtcdUtl etcdctl.EtcdCtl; do
    learn $program version
    learn $program snapshot status "$sample" --write-out table
  done
  learn_calls
  learn etcdutl.EtcdUtl snapshot restore "$sample" --data-dir "$making/restored"
  learn etcdutl.EtcdUtl hashkv "$sample"
  learn fireweed.Fireweed --help
  learn fireweed.Fireweed verify "$sample"
  learn fireweed.Fireweed ls "$sample"
)

# Makes the archive; quietly does nothing where that is not possible. It is published by rename. Its
# own lock stays behind after a failure, so that it is not tried again at every call but after ten
# minutes.
make_archive() {
  making=$archive.making
  mkdir -p "$folder" 2>/dev/null && [ -w "$folder" ] || return 0
  [ -z "$(find "$making" -prune -mmin +10 2>/dev/null)" ] || rm -rf "$making"
  mkdir "$making" 2>/dev/null || return 0
  learn_all
  # The ids belong to one run each, and only classes of odd loaders need them.
  cat "$making"/classes.* | sed -e '/^#/d' -e '/ source: /d' -e 's/ id: [0-9]*$//' |
    LC_ALL=C sort -u >"$making/classes"
  # shellcheck disable=SC2086
  if "$jdk/bin/java" $flags -XX:+UseSerialGC -Xshare:dump -XX:SharedClassListFile="$making/classes" \
    -XX:SharedArchiveFile="$making/archive" -cp "$class_path" </dev/null >/dev/null 2>&1 &&
    mv -f "$making/archive" "$archive" 2>/dev/null; then
    rm -rf "$making"
    find "$folder" -name '*.jsa' -mtime +30 ! -name "${archive##*/}" -exec rm -f {} + 2>/dev/null
  fi
  return 0
}

# Sets key: a checksum over names, sizes and times of the jars and the runtime, wherever they lie.
installation_key() {
  key=$(LC_ALL=C && cd "$root" && stat -L -c '%n %s %Y' lib/*.jar runtime/release 2>/dev/null | cksum)
  key=${key%% *}
}

# Do the words of a call of fireweed, or its configuration, name a place in S3 or Azure? A wrong
# answer only makes the start slower. A pipe is not read, since the program needs what is in it.
names_bucket() {
  configuration=/etc/fireweed/fireweed.yaml
  before=
  for word; do
    case $before:$word in
      *s3://* | *azblob://*) return 0 ;;
      -c:* | --config:*) configuration=$word ;;
      *:-c=* | *:--config=*) configuration=${word#*=} ;;
    esac
    before=$word
  done
  [ -f "$configuration" ] && [ -r "$configuration" ] || return 1
  while IFS= read -r line || [ -n "$line" ]; do
    case ${line%%#*} in *s3://* | *azblob://*) return 0 ;; esac
  done <"$configuration"
  return 1
}

# Sets archive to the package's cache for a call with these words; fails unless there is a whole one
# that was made from these very jars. The JVM does not always notice other jars, so the folder is
# named after them. The file is named after its own checksum.
find_cache() {
  installation_key
  case $tool in
    etcd | etcdctl) kind=$tool ;;
    fireweed) if names_bucket "$@"; then kind=bucket; else kind=offline; fi ;;
    *) kind=offline ;;
  esac
  for archive in "$root/cache/$key/$kind"-*.aot; do
    sum=$(cksum "$archive" 2>/dev/null) && [ "${archive##*-}" = "${sum%% *}.aot" ] && return
  done
  return 1
}

# Sets class_path to the jar that the cache $1 is made and used with: it names fewer libraries.
use_start_jar() {
  case $1 in
    bucket) class_path=$lib/fireweed-start-offline.jar ;;
    *) class_path=$lib/fireweed-start-$1.jar ;;
  esac
}

# Makes /proc/self/fd/7 a name of the jars' folder, unless the caller uses that descriptor. Caches are
# trained under this name: for each class, the JVM looks for its jar where it was in the training,
# and failing to find it there takes a fifth of a start.
open_lib() {
  [ -d /proc/self/fd ] && [ ! -L /proc/self/fd/7 ] && exec 7<"$lib"
}

# Adds to flags what a cache is made and used with. It holds no machine code, which would be that of
# the builder's processor. Its pointers are short, so the heap stays below 32 GiB unless told.
add_cache_flags() {
  flags="$flags -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTStubCaching
    -XX:+UseCompressedOops"
}

# Adds to tuning, for a run with a cache. What has a profile there is compiled as soon as the JVM
# first looks at its counters, which would be half of a start's work, for code that never runs again.
# So the JVM looks later: after 2^N calls or turns of a loop. The profiles of the tools come from a
# backup and a recovery. They help many short passes, and slow a single long one down.
delay_compilers() {
  first='-XX:Tier0InvokeNotifyFreqLog=10 -XX:Tier0BackedgeNotifyFreqLog=12'
  case $mode in
    short | timer) tuning="$tuning $first -XX:-AOTReplayTraining" ;;
    agent | long) tuning="$tuning -XX:-AOTReplayTraining" ;;
    recovery) tuning="$tuning $first" ;;
    server) tuning="$tuning $first -XX:Tier2InvokeNotifyFreqLog=14 -XX:Tier2BackedgeNotifyFreqLog=19" ;;
  esac
}

start() {
  tool=$1
  find_root "$2"
  main=$3
  mode=$4
  shift 4
  find_jdk
  find_lib
  require_open_files
  choose_flags "$mode"
  share=
  if [ "${FIREWEED_ARCHIVE:-}" = off ]; then
    :
  elif [ "$jdk" = "$root/runtime" ] && [ -d "$root/cache" ]; then
    # The JVM refuses to start with a cache beside these options.
    case "${FIREWEED_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
      *-Xshare:* | *-XX:Shared*) ;;
      *)
        if find_cache "$@"; then
          add_cache_flags
          share=-XX:AOTCache=$archive
          use_start_jar "$kind"
          open_lib || :
          flags="$flags -Dfireweed.cached=true"
          delay_compilers
        fi
        ;;
    esac
  else
    name_archive
    if [ -r "$archive" ]; then
      # Verified before use: a damaged one is passed over, it cannot harm the run.
      share=-XX:SharedArchiveFile=$archive
      flags="$flags -XX:+VerifySharedSpaces"
    else
      # Takes some seconds, so it is made apart from this run, and the next ones have it.
      # Redirected outside: for a function the shell would keep the caller's pipe open until its end.
      (exec </dev/null >/dev/null 2>&1; make_archive &)
    fi
  fi
  # A pod keeps its name and gets a new address, which Java would not notice for 30 seconds.
  [ -z "${KUBERNETES_SERVICE_HOST:-}" ] ||
    tuning="$tuning -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1 -Dnetworkaddress.cache.ttl=2"
  # Keys and paths are bytes of UTF-8; in another locale the JVM would garble them.
  case ${LC_ALL:-${LC_CTYPE:-${LANG:-}}} in
    *[Uu][Tt][Ff]*8*) ;;
    *) export LC_ALL=C.UTF-8 ;;
  esac
  # shellcheck disable=SC2086
  exec "$jdk/bin/java" $flags $tuning $heap ${share:+"$share"} ${FIREWEED_JAVA_OPTS:-} \
    -Dfireweed.programs="$root/bin" -cp "$class_path" "$main" "$@"
}
