# Derives the status of the saved files from the journal that restore-store.sh keeps.
#
# The first line of a record is its type:
#   save     Steps are about to change the files.
#   finish   A step has changed the files, or has failed.
#   restore  The files have their old versions again.
#   forget   The files must not be restored.
# Sections follow, each with a heading:
#   step STEP MODE SECRECY  The paths of one step in a save.
#   copies N DIRECTORY/     The names that a save has copied to ID/N, each as ./NAME.
#   files                   The paths that the record is about, followed by the fingerprints of those that exist.
#   end                     The record is complete. Without this line, it is ignored.
#
# For each path, the program keeps a state ("saved", "restored" or none), the key of its copy, and the fingerprints of the
# versions before and after the change. The second one is empty while a step is changing the file.
# shellcheck disable=SC2016 # The strings are parts of an awk program.

c3x_replay_program='
function addFingerprint(line, table,  i) {
  i = index(line, " /")
  table[substr(line, i + 1)] = line ~ /^[8a]... / ? substr(line, 1, i - 1) : "other"
}
function getFingerprint(path, table) { return path in table ? table[path] : "missing" }
function getContent(fingerprint) { sub(/^[^ ]* [^ ]* [^ ]* /, "", fingerprint); return fingerprint }
function readFirstLine(file,  line) { if ((getline line <file) <= 0) line = ""; close(file); return line }
function exists(file,  line, status) { status = (getline line <file); close(file); return status >= 0 }'

# The oldest version is kept, unless someone has written another one since. Such a hot-fix is more likely to work. An edit
# keeps that person's change, so the file then counts as foreign.
c3x_replay_program=$c3x_replay_program'
function save(path, mode, now, key,  isHotFix) {
  isHotFix = mode != "edit" && after[path] != "" && now != "missing" && now != "other" && !((path, getContent(now)) in written)
  if (state[path] != "saved" || now == before[path] || isHotFix) {
    state[path] = now == "other" ? "" : "saved"
    before[path] = now
    after[path] = ""
    copy[path] = key
  } else if (mode != "edit" || now == after[path]) after[path] = ""
}
function finish(path, now) {
  if (state[path] != "saved" || after[path] != "") return
  if (now == before[path]) state[path] = ""
  after[path] = now
  written[path, getContent(now)]
}'

# A save can have several steps, and counts only for those whose markers list it.
c3x_replay_program=$c3x_replay_program'
function replay(id,  file, type, line, heading, directory, count, paths, headings, keys, seen, i, path, now) {
  file = store id ".record"
  getline type <file
  while ((getline line <file) > 0 && line != "end") {
    if (line ~ /^\//) { paths[++count] = line; headings[count] = heading }
    else if (line ~ /^\.\//) keys[directory substr(line, 3)] = id ":" word[2]
    else if (line ~ /^(step |copies |files$)/) { split(heading = line, word, " "); directory = substr(line, index(line, "/")) }
    else addFingerprint(line, seen)
  }
  close(file)
  if (line == "end") for (i = 1; i <= count; i++) {
    path = paths[i]
    now = getFingerprint(path, seen)
    split(headings[i], word, " ")
    if (type == "finish") finish(path, now)
    else if (type == "forget") state[path] = ""
    else if (type == "restore") { state[path] = "restored"; before[path] = now }
    else if ((word[2], id) in lists) {
      save(path, word[3], now, keys[path])
      addPath(word[2], path, word[4] == "secret")
    }
  }
}
function addPath(step, path, isSecret) {
  members[step path]
  if (isSecret && before[path] != "missing") secret[path]
  if (step in removes) removed[path]
}'

# A marker of version 0.2 lists an entry for each file instead of records. The entry is the copy, and its other parts are files.
c3x_replay_program=$c3x_replay_program'
function readEntry(step, id,  entry, path) {
  entry = store id
  if ((path = readFirstLine(entry ".path")) != "") state[path] = "saved"
  else if ((path = readFirstLine(entry ".restored")) != "") state[path] = "restored"
  else return
  before[path] = readFirstLine(entry ".before")
  after[path] = readFirstLine(entry ".after")
  written[path, getContent(after[path])]
  copy[path] = id
  addPath(step, path, exists(entry ".secret"))
}'

c3x_replay_program=$c3x_replay_program'
function getStatus(path, now) {
  if (state[path] == "restored") return now == before[path] ? "restored" : "edited"
  if (now == before[path]) return after[path] == "" ? "unchanged" : "undone"
  if (after[path] != "" && now != after[path]) return "foreign"
  if (now == "other") return "unchanged"
  if (before[path] == "missing") return "new"
  return path in removed ? "removed" : "changed"
}
function getSecrecy(path) {
  if (before[path] == "missing") return "missing"
  if (path in secret) return "secret"
  return before[path] ~ /^...[4-7c-f]/ ? "public" : "private"
}
BEGIN {
  store = ENVIRON["c3x_store"] "/"
  while ((getline line) > 0) {
    if (line ~ /^[0-9a-f]+ /) addFingerprint(line, current)
    else if (split(name = substr(line, length(store) + 1), word, ".") == 4) {
      marker[step = word[2]] = name
      if (word[4] == "gone" && !exists(store step ".removal")) removes[step]
      while ((getline id <line) > 0) if (id != "") { lists[step, id]; isListed[id]; readEntry(step, id) }
      close(line)
    }
  }
  while ((getline id <(store "journal")) > 0) if (id in isListed) { delete isListed[id]; replay(id) }
  for (member in members) {
    path = substr(member, i = index(member, "/"))
    now = getFingerprint(path, current)
    if (state[path] == "" || (output == "saved" && state[path] != "saved")) continue
    if (output != "status") print path
    else print getStatus(path, now), marker[substr(member, 1, i - 1)], getSecrecy(path), copy[path] "=" now path
  }
}'

# c3x_replay paths|saved|status MARKERS
# Replays the records of some markers, which are separated by newlines. It prints the paths of all their files, or of those
# that are not restored yet. With "status", it reads the current fingerprints, and prints the lines of c3x_list_files.
c3x_replay() {
  { printf '%s\n' "$2"; [ "$1" != status ] || cat; } | c3x_store=$c3x_store LC_ALL=C awk -v output="$1" "$c3x_replay_program"
}

# c3x_list_files MARKERS
# Prints the line "STATUS MARKER SECRECY KEY=FINGERPRINTPATH" for each file of each marker. KEY locates the copy, and
# FINGERPRINT is the current one. SECRECY describes the old version: "missing", "secret", "private" or "public". STATUS is:
#   changed, removed, new  A step has changed, removed or created the file.
#   unchanged              There is nothing to restore.
#   undone                 Another handler has restored it.
#   foreign                Someone else has changed it since the step.
#   restored, edited       It has been restored, and is still the same or has changed since.
c3x_list_files() { c3x_replay paths "$1" | c3x_print_fingerprints | c3x_replay status "$1"; }
