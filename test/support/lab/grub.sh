# Simulates GRUB on a lab host, which is a container. update-grub generates the menu from /etc/default/grub.d, and each
# boot exposes the menu's kernel arguments in the host's /proc/cmdline.
set -e
mkdir -p /boot/grub
cat >/usr/sbin/update-grub <<'END'
#!/bin/sh
GRUB_CMDLINE_LINUX=console=tty0
for file in /etc/default/grub.d/*.cfg; do [ ! -e "$file" ] || . "$file"; done
echo "linux /vmlinuz ro $GRUB_CMDLINE_LINUX quiet" >/boot/grub/grub.cfg
END
chmod +x /usr/sbin/update-grub
update-grub
cat >/etc/systemd/system/cmdline.service <<'END'
[Unit]
Before=ssh.service
[Service]
Type=oneshot
ExecStart=cp /boot/grub/grub.cfg /run/cmdline
ExecStart=mount --bind /run/cmdline /proc/cmdline
[Install]
WantedBy=multi-user.target
END
systemctl enable --now cmdline
