# Determines which paths must be resolved one component at a time (see safe-walk.sh) to prevent symlink attacks. A path
# can be used directly if all of its ancestors belong to trusted users and no other user can write to them. The
# ancestors are checked in bulk with stat(1). This is only a filter: the walk decides about every other path.
# Requires safe-walk.sh.

c3x_nl='
'
# These variables are newline-delimited lists of paths. A path that contains a newline adds spurious entries, which is
# harmless because they only cause extra checks.
#   c3x_unsafe_dirs  Symbolic links, and directories whose entries other users can replace.
#   c3x_sticky_dirs  Directories to which other users can only add entries.
#   c3x_closed_dirs  Directories that only their owner can enter, and the directories below them.
# $c3x_surveyed_dirs lists the checked directories, except those with a newline. Adjacent queries that share a subshell
# (see tidy in script.ts) keep all four lists. The process ID prevents values in the environment from being used.
[ "${c3x_survey_pid-}" = "$$" ] ||
  c3x_survey_pid=$$ c3x_surveyed_dirs=$c3x_nl c3x_unsafe_dirs=$c3x_nl c3x_sticky_dirs=$c3x_nl c3x_closed_dirs=$c3x_nl

# c3x_survey DIR...
# Adds each directory that other users can modify to $c3x_unsafe_dirs or $c3x_sticky_dirs. Parents must be listed before
# their children. If stat fails, all of the directories are treated as unsafe.
c3x_survey() {
  c3x_flags=
  c3x_earlier=$c3x_surveyed_dirs
  for d do
    shift
    case $d in
      *"$c3x_nl"*) ;;
      *)
        case $c3x_earlier in *"$c3x_nl$d$c3x_nl"*) continue ;; esac
        c3x_surveyed_dirs=$c3x_surveyed_dirs$d$c3x_nl ;;
    esac
    set -- "$@" "$d"
    if [ -e "$d" ] || [ -L "$d" ]; then c3x_flags=${c3x_flags}e; else c3x_flags=${c3x_flags}m; fi
  done
  if case $c3x_flags in *e*) ! c3x_s=$(c3x_stat_existing "$c3x_flags" "$@")$c3x_nl ;; *) false ;; esac; then
    for d do c3x_unsafe_dirs=$c3x_unsafe_dirs$d$c3x_nl; done
    return
  fi
  for d do
    c3x_up=${d%/*}
    c3x_up=${c3x_up:-/}
    # Consume the next flag. If the directory exists, parse the next line of stat output into $c3x_u (UID) and $c3x_m
    # (mode).
    c3x_flag=${c3x_flags%"${c3x_flags#?}"} c3x_flags=${c3x_flags#?} c3x_is="" c3x_u="" c3x_m=0
    if [ "$c3x_flag" = e ]; then
      c3x_line=${c3x_s%%"$c3x_nl"*}
      c3x_s=${c3x_s#*"$c3x_nl"} c3x_u=${c3x_line%% *} c3x_m=$((0x${c3x_line#* }))
    fi
    case $c3x_unsafe_dirs in
      *"$c3x_nl$c3x_up$c3x_nl"*) c3x_is=loose ;;
      *)
        # Any user can create a missing directory inside a sticky one.
        # 0x4000 is the type of a directory, 0x12 is write access for the group and others, and 0x200 is the sticky bit.
        if [ -z "$c3x_u" ]; then case $c3x_sticky_dirs in *"$c3x_nl$c3x_up$c3x_nl"*) c3x_is=loose ;; esac
        elif [ $((c3x_m & 0xf000)) -ne $((0x4000)) ] || ! c3x_is_trusted "$c3x_u"; then c3x_is=loose
        elif [ $((c3x_m & 0x12)) -eq 0 ]; then :
        elif [ $((c3x_m & 0x200)) -ne 0 ]; then c3x_is=sticky
        else c3x_is=loose; fi ;;
    esac
    # 0xf000 is the file type, and 9 is search access for the group and others.
    if [ $((c3x_m & 0xf009)) -eq $((0x4000)) ] || c3x_is_enclosed "$d"; then c3x_closed_dirs=$c3x_closed_dirs$d$c3x_nl; fi
    case $c3x_is in
      loose) c3x_unsafe_dirs=$c3x_unsafe_dirs$d$c3x_nl ;;
      sticky) c3x_sticky_dirs=$c3x_sticky_dirs$d$c3x_nl ;;
    esac
  done
}

# c3x_is_enclosed PATH
# Succeeds if the directory that contains PATH is in $c3x_closed_dirs.
c3x_is_enclosed() {
  case $c3x_closed_dirs in *"$c3x_nl${1%/*}$c3x_nl"*) return 0 ;; esac
  return 1
}

# c3x_stat_existing FLAGS DIR...
# Prints the UID and mode of each existing directory. FLAGS has one letter per DIR: "e" (exists) or "m" (missing).
# It replaces the shell with stat, so call it inside $(...).
c3x_stat_existing() {
  f=$1
  shift
  for d do
    shift
    case $f in e*) set -- "$@" "$d" ;; esac
    f=${f#?}
  done
  c3x_exec_stat "$c3x_f_uid_mode" "$@"
}

# c3x_needs_walk WORD
# Succeeds if a path must be resolved one component at a time. This applies to a symbolic link that is to be followed,
# to a path in $c3x_restored, and to any path whose directory is in $c3x_unsafe_dirs or $c3x_sticky_dirs.
# WORD is an absolute path with the prefix "y" (follow a link) or "n", such as y/etc/motd. The function stores the
# prefix in $c3x_follow and the path in $p.
c3x_needs_walk() {
  c3x_follow=${1%%/*} p=${1#?}
  if [ "$c3x_follow" = y ] && [ -L "$p" ]; then return 0; fi
  case ${c3x_restored-} in *"$c3x_nl$p$c3x_nl"*) return 0 ;; esac
  c3x_up=${p%/*}
  case $c3x_unsafe_dirs$c3x_sticky_dirs in *"$c3x_nl${c3x_up:-/}$c3x_nl"*) return 0 ;; esac
  return 1
}
