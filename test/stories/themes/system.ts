/** @module The themes whose steps manage services, software and system settings. */
import { optional, paths, type Theme } from "./theme.ts";

const units = "lab-web.service lab-worker.service story.service one.timer two.timer";
const unit = (seconds: number): string =>
  `[Service]\nExecStart=/bin/sleep ${seconds}\n[Install]\nWantedBy=multi-user.target\n`;
const flag = optional(true, false);

const services: Theme = {
  name: "services",
  restore: `for u in ${units}; do systemctl stop $u; done; systemctl daemon-reload; systemctl reset-failed`,
  probe: `systemctl show -p Id,ActiveState,UnitFileState,DropInPaths ${units} | awk -v RS= '{ $1 = $1; sub(/^Id=/, "unit:"); print }'`,
  templates: [
    [
      "service",
      { name: ["lab-web", "lab-worker", "lab-web.service"], running: [true, false], enabled: flag },
    ],
    [
      "systemd_unit",
      { name: ["story.service"], content: [unit(9000), unit(9001)], running: flag, enabled: flag },
    ],
    [
      "systemd_unit",
      {
        name: ["lab-web.service"],
        drop_in: ["one", "two"],
        content: ["[Service]\nNice=1\n", "[Service]\nNice=2\n"],
      },
    ],
    [
      "timer",
      {
        name: ["one", "two"],
        on_calendar: ["*-01-01 02:30", "*-01-02 03:30"],
        persistent: optional(true),
        command: ["touch /srv/story/ran"],
        enabled: flag,
      },
    ],
    [
      "cron",
      {
        name: ["one", "two"],
        schedule: ["0 0 1 1 *", "0 1 1 1 *"],
        command: ["true"],
        crontab: optional("plain"),
      },
    ],
  ],
  manualChanges: [
    "systemctl stop lab-web story",
    "systemctl enable --now lab-worker",
    "rm -f /etc/cron.d/*one*",
  ],
};

const software: Theme = {
  name: "software",
  // The first installation creates apt's extended_states, and updates the sections of other packages in dpkg's status.
  prepare: `apt-get -qy install tree; apt-get -qy purge tree
echo a >a; echo b >b; update-alternatives --install /usr/local/bin/story story /srv/story/a 1`,
  probe: `dpkg-query -W -f 'package:$\{Package} $\{Status} $\{Version}\\n' | grep -v not-installed
echo 'GET debconf/priority' | debconf-communicate | sed 's/^/debconf /'`,
  templates: [
    [
      "package",
      { name: ["conn3x-lib", "conn3x-demo"], version: optional("1.0", "2.0"), hold: optional(true) },
    ],
    ["package", { name: ["conn3x-lib", "tree"], state: ["absent"] }],
    ["package", { name: ["tree"], on_remove: ["delete"] }],
    ["package", { names: [["tree"], ["conn3x-lib", "tree"]] }],
    [
      "alternatives",
      { name: ["story"], path: paths("a", "b"), link: ["/usr/local/bin/story"], priority: optional(5) },
    ],
    ["divert", { path: paths("b", "c"), rename: flag }],
    ["debconf", { question: ["debconf/priority"], type: ["select"], value: ["low", "critical"] }],
    [
      "repository",
      {
        name: ["one", "two"],
        url: ["https://a.test/debian", "https://b.test/debian"],
        suites: [["stable"]],
        components: [["main"]],
        trusted: [true],
        enabled: [false],
        update_cache: [false],
      },
    ],
  ],
  manualChanges: ["dpkg -P tree", "update-alternatives --auto story", "apt-mark unhold conn3x-lib"],
};

const python: Theme = {
  name: "python",
  packages: "python3-venv",
  prepare: String.raw`mkdir /srv/wheels; cd /tmp; for n in one two; do for v in 1 2; do d=$n-$v.dist-info; mkdir $d
printf 'Metadata-Version: 2.1\nName: %s\nVersion: %s\n' $n $v >$d/METADATA; : >$d/RECORD; echo "v = $v" >$n.py
printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n' >$d/WHEEL
python3 -m zipfile -c /srv/wheels/$n-$v-py3-none-any.whl $d $n.py; done; done`,
  templates: [
    [
      "python_environment",
      { path: paths("venv"), packages: [["one==1"], ["one==2", "two==1"]], find_links: [["/srv/wheels"]] },
    ],
    ["directory", { path: paths("venv", "other") }],
  ],
  manualChanges: ["rm -rf venv/lib/*/site-packages/one*"],
};

const settings: Theme = {
  name: "settings",
  prepare: "truncate -s 4M disk.img",
  restore: "umount -q /srv/story/m1 /srv/story/m2; hostname -F /etc/hostname",
  probe: `echo hostname "$(hostname)"; awk '$2 ~ /story/ { print "mount:" $2, $3, $4 }' /proc/mounts`,
  templates: [
    ["hostname", { name: ["one", "two.test"] }],
    [
      "hosts_entry",
      {
        name: ["a.test", "b.test"],
        addresses: [["192.0.2.1"], ["192.0.2.2"]],
        aliases: optional(["a"], ["a", "b"]),
      },
    ],
    ["timezone", { name: ["Europe/Berlin", "Etc/UTC"] }],
    ["locale", { name: ["C.UTF-8", "en_US"], default: optional(true) }],
    [
      "sysctl",
      {
        name: ["net.core.somaxconn", "net.ipv4.ip_forward"],
        value: ["1", "0"],
        live: [false],
        file: optional("50-story.conf"),
      },
    ],
    [
      "mount",
      {
        path: paths("m1", "m2"),
        source: ["tmpfs"],
        type: ["tmpfs"],
        options: optional(["size=1M"], ["size=2M", "nosuid"]),
      },
    ],
    ["filesystem", { device: paths("disk.img"), type: ["ext4"], label: optional("one", "two") }],
  ],
  manualChanges: ["umount m1", "echo '192.0.2.9 mine.test' >>/etc/hosts", "hostname manual"],
};

/** The themes for the kinds that manage the operating system. */
export const systemThemes: readonly Theme[] = [services, software, python, settings];
