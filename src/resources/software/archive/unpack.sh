# Extracts ./archive into ./tree, and exits on failure. The format is detected from the first bytes. Implementations
# and versions of tar and unzip handle malicious file names differently, so the listing is checked first. Needs
# programs.sh, and the name of the archive for messages in c3x_archive.

# c3x_check_listing
# Fails with a message if the archive contains an unsafe entry. It compares the short listing in ./names with the
# verbose listing in ./long. A file name that contains a newline is detected because it adds a line to one of the
# listings.
c3x_check_listing() {
  awk 'function refuse(why) { print "the archive was rejected: " why; refused = 1; exit 1 }
{
  if ((getline long <"long") <= 0 || index(long " ", $0 " ") == 1) refuse("a file name contains a line break")
  # unzip treats backslashes as separators in a name from Windows that has no slash.
  if (long ~ /^[^ ]+ +[^ ]+ fat / && !index($0, "/")) gsub(/\\/, "/")
  type = substr(long, 1, 1)
  if (type !~ /[-dlh?]/) refuse($0 " is a device, FIFO or other special file")
  if ($0 ~ /^\//) refuse($0 " is an absolute path")
  count = split($0, parts, "/"); path = ""
  for (i = 1; i <= count; i++) {
    if (parts[i] == "..") refuse($0 " points outside the directory")
    if (parts[i] == "" || parts[i] == ".") continue
    parent[path] = $0; path = path "/" parts[i]
  }
  if (type == "l" || type == "h" || type != "d" && $0 !~ /\/$/ || index(long, $0 " -> ")) leaf[path] = 1
  else parent[path] = $0
}

END {
  if (refused) exit 1
  if ((getline long <"long") > 0) refuse("a file name contains a line break")
  for (path in leaf) if (path in parent) refuse(parent[path] " would be written through the link or file ." path)
}' names
}

# c3x_unzip
# Extracts the zip. The status 1 stands for harmless warnings, but also for skipped files, so the messages decide.
c3x_unzip() {
  LC_ALL=C.UTF-8 unzip -qo -P '' archive -d tree >errors 2>&1 </dev/null && return
  if [ $? -ne 1 ] || [ ! -s errors ] || LC_ALL=C unzip -tq -P '' archive </dev/null 2>&1 | grep ' skipped because ' >>errors ||
    LC_ALL=C grep -Evq '(backslashes as path separators|:  mismatching "local" filename .*,|with "central" filename version)$' errors
  then cat errors >&2; return 1; fi
  # unzip gives the mode of a file to a directory whose name ends with a backslash.
  find tree -type d ! -perm -100 -exec chmod +x {} \;
}

mkdir tree || exit
tool=
case $(od -An -tx1 -N6 archive | tr -d ' \n') in
  504b0304* | 504b0506*) tool=unzip ;;
  1f8b*) tool=gzip ;;
  1f9d*) tool=gzip ;;
  425a68*) tool=bzip2 ;;
  fd377a585a00*) tool=xz ;;
  5d0000*) tool=lzma ;;
  28b52ffd*) tool=zstd ;;
  04224d18*) tool=lz4 ;;
  4c5a4950*) tool=lzip ;;
esac
[ -z "$tool" ] || c3x_need "$tool"
unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
if [ "$tool" = unzip ]; then
  unzip -Z -h >/dev/null 2>&1 || unzip -v >/dev/null 2>&1 ||
    c3x_fail 'BusyBox unzip cannot list the links in an archive. Install the unzip package in an earlier step.'
  unzip -Z -1 archive >names || c3x_fail 'the zip archive is damaged or empty'
  unzip -Z -s archive | sed '1,2d; $d' >long
  c3x_check_listing >&2 || exit
  c3x_unzip || exit
  rm -rf tree/__MACOSX
else
  c3x_need tar
  [ -z "$tool" ] || { "$tool" -dc <archive >plain && mv -f plain archive; } ||
    c3x_fail "could not decompress $c3x_archive. It may be damaged or incomplete."
  { tar -tf archive >names && tar -tvf archive >long; } 2>errors ||
    c3x_fail 'the file is not a tar or zip archive, or it is damaged' "$(head -n 3 errors)"
  c3x_check_listing >&2 || exit
  tar -xopf archive -C tree || exit
fi
rm -f archive
find tree ! -type d -links +1 -exec stat -c '%i %h' {} + | awk '{ seen[$1]++; links[$1] = $2 } END { for (i in seen) if (seen[i] != links[i]) exit 1 }' ||
  c3x_fail 'the archive was rejected: it contains a hard link to a file outside the archive'
[ -z "$(find tree -name '*
*')" ] || c3x_fail 'the archive was rejected: a file name contains a line break'
find tree -type d ! -perm -700 -exec chmod u+rwx {} \; &&
  find tree ! -type l \( -perm -4000 -o -perm -2000 -o -perm -020 -o -perm -002 \) -exec chmod ug-s,go-w {} + || exit
