# Runs "apt-get update", prints any warnings, and returns 0 only if every package list was fetched. This file is
# included as the body of a shell function. Needs apt.sh.

c3x_apt -o APT::Update::Error-Mode=any update || return
case "
$c3x_out" in *"
W: "* | *"
Err:"* | *"
E: "*) c3x_print_output "$c3x_out" ;; esac
case "
$c3x_out" in *"
Err:"* | *'Failed to fetch'* | *'index files failed to download'*) return 1 ;; esac
