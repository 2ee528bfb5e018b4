# Sets or removes one ACL entry without changing the effective permissions of any other entry.
#
# The mask limits all named entries and the owning group (acl(5)). setfacl(1) recalculates it as the union of those entries, which
# reactivates permissions that a chmod had masked. The new lists are therefore computed here, for each file.

# c3x_edit_acl ENTRY PERMISSIONS EXTENT FILE...
# Sets ENTRY, which must have a numeric qualifier, to PERMISSIONS such as r-X. Empty PERMISSIONS remove the entry. If
# EXTENT is "default-acl", a removal also deletes a default ACL whose remaining entries equal the permissions of the directory.
# If it is "grants", an entry whose removal would widen access stays, with only the permissions that would apply without it.
# Symbolic links are followed, so the caller must check the paths first.
#
# The awk program reads the output of getfacl, and prints one setfacl command for each distinct result. The commands
# refer to files by their position in "$@", and numeric entries are the only text from the host that they contain.
# - The mask gains only the permissions that ENTRY needs. Those permissions were masked before, so other entries lose
#   them.
# - The mask loses the permissions that are removed from ENTRY, unless another entry has them.
# - The mask never becomes empty while "other" has permissions, because Linux would then ignore the entries that deny
#   access.
# - A new default ACL starts with the effective permissions of the directory, and X considers only effective
#   permissions.
c3x_edit_acl() {
  c3x_acl_entry=$1 c3x_acl_permissions=$2 c3x_acl_extent=$3
  shift 3
  [ $# -gt 0 ] || return 0
  c3x_types='' c3x_gids=''
  case $c3x_acl_extent:$c3x_acl_entry in
    grants:*user:*) c3x_gids=$(id -G -- "$(getent passwd "${c3x_acl_entry##*:}" | cut -d: -f1)" 2>/dev/null) || : ;;
  esac
  for c3x_file do
    if [ -d "$c3x_file" ]; then c3x_types=${c3x_types}d; else c3x_types=${c3x_types}f; fi
  done
  c3x_commands=$(getfacl -pnE -- "$@" |
    awk -v "types=$c3x_types" -v "entry=$c3x_acl_entry" -v "wanted=$c3x_acl_permissions" -v "extent=$c3x_acl_extent" -v "gids= $c3x_gids " '
function both(a, b,  i, r) { for (i = 1; i <= 3; i++) r = r (substr(b, i, 1) == "-" ? "-" : substr(a, i, 1)); return r }
function either(a, b,  i, r) { for (i = 1; i <= 3; i++) r = r substr(substr(a, i, 1) == "-" ? b : a, i, 1); return r }
function minus(a, b,  i, r) { for (i = 1; i <= 3; i++) r = r (substr(b, i, 1) == "-" ? substr(a, i, 1) : "-"); return r }
function mask(p) { return (p "mask:") in acl ? acl[p "mask:"] : acl[p "group:"] }
function isMasked(e) { return e ~ ("^" prefix "(user:[0-9]|group:)") }
function fallback(  e, id, r) {
  for (e in acl) if (index(e, prefix "group:") == 1) {
    id = substr(e, length(prefix) + 7)
    if (index(gids, " " (id == "" ? gid : id) " ")) r = either(r == "" ? "---" : r, both(acl[e], mask(prefix)))
  }
  return r == "" ? acl[prefix "other:"] : r
}
function edit(isDirectory, wanted,  new, old, limit, gained, used, named, e, group, list) {
  if (wanted == "" && !(entry in acl)) return ""
  if (extent == "grants" && (new = both(fallback(), both(acl[entry], mask(prefix)))) != fallback()) wanted = new
  group = both(acl["group:"], mask(""))
  if (!((prefix "user:") in acl)) { acl[prefix "user:"] = acl["user:"]; acl[prefix "group:"] = group; acl[prefix "other:"] = acl["other:"] }
  new = wanted == "" ? "---" : wanted
  sub(/X/, (isDirectory || (acl["user:"] mask("") acl["other:"]) ~ /x/) ? "x" : "-", new)
  old = entry in acl ? acl[entry] : "---"
  limit = mask(prefix)
  gained = isMasked(entry) ? minus(new, limit) : "---"
  for (e in acl) if (isMasked(e)) acl[e] = minus(acl[e], gained)
  if (wanted == "") delete acl[entry]; else acl[entry] = new
  used = "---"
  for (e in acl) if (isMasked(e)) { used = either(used, acl[e]); if (e != prefix "group:") named = 1 }
  limit = either(limit, gained)
  new = isMasked(entry) ? minus(limit, minus(old, used)) : limit
  if (new != "---" || !named || acl[prefix "other:"] == "---") limit = new
  if (named || limit != acl[prefix "group:"]) acl[prefix "mask:"] = limit; else delete acl[prefix "mask:"]
  if (extent == "default-acl" && !((prefix "mask:") in acl) && acl[prefix "user:"] acl[prefix "group:"] acl[prefix "other:"] == acl["user:"] group acl["other:"]) return "-k"
  for (e in acl) if ((e ~ /^default:/) == (prefix != "")) list = list "," e ":" acl[e]
  return "-n --set " substr(list, 2)
}
BEGIN { prefix = entry ~ /^default:/ ? "default:" : "" }
/^(default:)?(user|group|mask|other):[0-9]*:[r-][w-][x-]$/ { acl[substr($0, 1, length($0) - 4)] = substr($0, length($0) - 2); next }
/^# / { if ($2 == "group:") gid = $3; next }
$0 != "" { exit 1 }
{
  options = edit(substr(types, ++count, 1) == "d", wanted)
  if (options != "") files[options] = files[options] " \"$" "{" count "}\""
  split("", acl)
}
END {
  if (count != length(types)) exit 1
  for (options in files) print "setfacl " options " --" files[options] " || return"
}') || return
  eval "$c3x_commands"
}
