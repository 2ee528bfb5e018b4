# Reads the effective settings of sshd. Since OpenSSH 10.4, "sshd -T" prints its keywords in mixed case.

# c3x_lower_keywords
# Converts the first word of each line on standard input to lower case. Values, such as paths and names, keep their case.
c3x_lower_keywords() { sed 'h; s/ .*//; y/ABCDEFGHIJKLMNOPQRSTUVWXYZ/abcdefghijklmnopqrstuvwxyz/; G; s/\n[^ ]*//'; }

# c3x_print_sshd_settings [OPTION...]
# Prints the output of "sshd -T" with keywords in lower case, or nothing if sshd fails, as it does without root privileges.
c3x_print_sshd_settings() { sshd -T "$@" 2>/dev/null </dev/null | c3x_lower_keywords; }
