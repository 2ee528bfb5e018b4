/**
 * @module The script that asks a host about itself. Each line of the answer starts with a word that says what it is of. Files
 * are read by the shell itself, and a missing file or tool leaves its lines out.
 */
import { type Script, script } from "../../../host/shell/script.ts";
import { detectInitSystem, detectPackageManager, rebootRequired } from "../../framework/system/detection.ts";

/** `c3x_tag WORD` puts the word before each line of its input; `c3x_values FILE…` prints a first line and a `|` for each file. */
const functions = script`c3x_tag() { while read -r c3x_line || [ "$c3x_line" ]; do printf '%s %s\n' "$1" "$c3x_line"; done; }
c3x_file() { [ -r "$2" ] && c3x_tag "$1" <"$2"; }
c3x_values() {
  for c3x_path; do c3x_line=; [ -r "$c3x_path" ] && read -r c3x_line <"$c3x_path"; printf '%s|' "$c3x_line"; done
  echo
}`;

const system = script`c3x_file os /etc/os-release || c3x_file os /usr/lib/os-release
echo "uname $(uname -nrm)"
echo "fqdn $(hostname -f)"
c3x_file machine_id /etc/machine-id
printf 'package_manager '; c3x_manager
printf 'init_system '; c3x_init
c3x_file selinux /sys/fs/selinux/enforce
if [ -L /etc/localtime ]; then echo "timezone $(readlink /etc/localtime)"
elif [ -e /etc/localtime ]; then c3x_file timezone /etc/timezone
else echo 'timezone UTC'; fi
who | c3x_tag who`;

const hardware = script`echo "cpus $(getconf _NPROCESSORS_ONLN || nproc)"
grep -E '^(Mem|Swap)Total:' /proc/meminfo
echo "virtualization $(systemd-detect-virt)"
d=/sys/class/dmi/id
printf 'dmi '; c3x_values $d/sys_vendor $d/product_name $d/chassis_asset_tag $d/bios_version
for d in /sys/block/*; do
  [ -e "$d/device" ] && printf 'disk %s|' "\${d##*/}" && c3x_values "$d/size" "$d/queue/rotational" "$d/removable" "$d/device/model"
done
sed -n 's|^/|mount /|p' /proc/mounts`;

/** `-o` of ip(8) gives one line for each entry. Without ip, `hostname -I` (GNU) has the addresses at least. */
const network = script`for d in /sys/class/net/*; do
  [ -e "$d/mtu" ] && printf 'link %s|' "\${d##*/}" && c3x_values "$d/address" "$d/mtu" "$d/operstate"
done
if command -v ip >/dev/null; then
  ip -o addr show scope global | c3x_tag ip
  { ip -o -4 route show default; ip -o -6 route show default; } | c3x_tag route
else for a in $(hostname -I); do echo "address $a"; done; fi
c3x_file resolver /etc/resolv.conf
c3x_file upstream /run/systemd/resolve/resolv.conf`;

export const askFacts: Script = script`${detectPackageManager}
${detectInitSystem}
${functions}
{
${system}
${hardware}
${network}
} 2>/dev/null
printf 'reboot '; ${rebootRequired}`;
