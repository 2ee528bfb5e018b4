/**
 * @module Stubs for swap, kernel modules, SELinux and AppArmor, which a container must not change because it shares the
 * machine's kernel. Each stub writes simulated kernel output to a file that is mounted over the real one. The modprobe
 * configuration and AppArmor policies are still read by the real parsers.
 */
const installStub = (name: string, body: string): string =>
  `cat >/usr/local/sbin/${name} <<'END'\n#!/bin/sh -e\n${body}\nEND\nchmod +x /usr/local/sbin/${name}`;

/**
 * Returns a script that mounts an empty tmpfs at the path. A lab host's `/sys` is a private tmpfs with parts of the
 * real sysfs mounted into it.
 */
const emptyDirectory = (path: string): string =>
  `{ [ -d ${path} ] || { mount -o remount,rw /sys && mkdir ${path}; }; } && mount -t tmpfs none ${path} || exit`;

/** A script that installs stubs for swapon and swapoff, based on proc_swaps(5). */
export const swapStub = `echo 'Filename Type Size Used Priority' >/run/swaps && mount --bind /run/swaps /proc/swaps || exit
${installStub(
  "swapon",
  `priority=-2; if [ "$1" = -p ]; then priority=$2; shift 2; fi
blkid -p -n swap "$1"
if grep "^$(realpath "$1") " /run/swaps; then exit 255; fi
printf '%s file\\t1020\\t0\\t%s\\n' "$(realpath "$1")" "$priority" >>/run/swaps`,
)}
${installStub("swapoff", `row="^$(realpath "$1") "; grep "$row" /run/swaps; rest=$(grep -v "$row" /run/swaps); echo "$rest" >/run/swaps`)}`;

/**
 * A script that installs stubs for modprobe and rmmod, based on modules.dep(5) and the kernel's
 * Documentation/ABI/stable/sysfs-module.
 */
export const moduleStub = `${emptyDirectory("/sys/module")}
index=/lib/modules/$(uname -r); mkdir -p $index
printf '%s\\n' kernel/drivers/net/dummy.ko: 'kernel/drivers/usb/storage/usb-storage.ko.xz: kernel/usbcore.ko.xz' >$index/modules.dep
echo kernel/net/unix/unix.ko >$index/modules.builtin
${installStub(
  "modprobe",
  `if [ "$1" = -c ]; then exec /sbin/modprobe -c; fi
name=$(echo "$1" | tr - _)
if /sbin/modprobe -c | grep "^install $name /bin/false"; then exit 1; fi
mkdir -p /sys/module/$name; echo live >/sys/module/$name/initstate
if [ $name = dummy ]; then mkdir -p /sys/module/dummy/parameters; fi`,
)}
${installStub("rmmod", 'rm -r "/sys/module/$(echo "$1" | tr - _)"')}`;

const store = "/var/lib/selinux/targeted/active";

/**
 * A script that installs stubs for the SELinux tools, which simulate selinuxfs and the local files of the libsemanage
 * store.
 */
export const selinuxStub = `${emptyDirectory("/sys/fs/selinux")}
mkdir -p /sys/fs/selinux/booleans /etc/selinux ${store}
printf 0 >/sys/fs/selinux/enforce; printf '0 0' >/sys/fs/selinux/booleans/httpd_use_nfs
printf '# SELINUX= can take one of these values\\nSELINUX=permissive\\nSELINUXTYPE=targeted\\n' >/etc/selinux/config
${installStub("setenforce", 'printf "$1" >/sys/fs/selinux/enforce')}
${installStub(
  "setsebool",
  `case $* in *on) value=1 ;; *) value=0 ;; esac
if [ "$1" = -P ]; then shift; echo "$1=$value" >${store}/booleans.local; fi
printf "$value $value" >/sys/fs/selinux/booleans/$1`,
)}
${installStub("chcon", "true")}
${installStub("restorecon", 'echo "$*" >>/run/restorecon')}
${installStub(
  "semanage",
  `what=$1 type=; shift 2
if [ "$1" = -t ]; then type=$2; shift 2; fi
if [ $what = port ]; then file=ports key="portcon $2 $(echo $3 | sed 's/-/ - /')"; else file=file_contexts key="$1   "; fi
cd ${store}
{ grep -svF "$key " $file.local || :; [ -z "$type" ] || printf '%s\\n' "$key system_u:object_r:$type:s0"; } >new
mv new $file.local`,
)}`;

/**
 * A script that installs a stub for apparmor_parser, based on apparmor(7). `.remove` only records the last name that
 * was written to it.
 */
export const apparmorStub = `${emptyDirectory("/sys/kernel")}
mkdir -p /sys/kernel/security/apparmor; : >/sys/kernel/security/apparmor/profiles
${installStub(
  "apparmor_parser",
  `[ "$1" = --replace ] || exec /sbin/apparmor_parser "$@"
for file do :; done
mode=enforce; if [ -L "/etc/apparmor.d/force-complain/\${file##*/}" ]; then mode=complain; fi
cd /sys/kernel/security/apparmor
for name in $(/sbin/apparmor_parser --names "$file"); do sed -i "/^$name /d" profiles; echo "$name ($mode)" >>profiles; done`,
)}`;
