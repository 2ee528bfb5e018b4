# c3x_has_selinux
# Succeeds if SELinux is enabled. It starts no process.
c3x_has_selinux() { [ -e /sys/fs/selinux/enforce ]; }
