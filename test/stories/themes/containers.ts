/** @module The themes whose steps manage containers, Flatpak runtimes and snaps. Their probes query the owning programs. */
import { readFileSync } from "node:fs";
import { optional, type Theme } from "./theme.ts";

// The harness is bundled, so these paths are relative to the repository, in which it must be started.
const installEngines = readFileSync("test/support/lab/container-engines.sh", "utf8");
const snapStandIn = readFileSync("test/e2e/software/snap-stand-in.sh", "utf8");

const labels = optional({ tier: "a" }, { tier: "b" });
const deleted = optional("delete");

const containers: Theme = {
  name: "containers",
  // The lab's images declare a volume, which would add an anonymous volume to each container.
  prepare: `engines=podman\n${installEngines}
for v in 1 2; do podman import -c "$serve" -c "ENV VERSION=$v" /run/image.tar localhost/plain:$v; done`,
  restore: "podman rm -aft0; podman volume rm -af; podman network prune -f; podman volume create v0",
  probe: `podman ps -a --sort names --format 'container:{{.Names}} {{.ID}} {{.StartedAt}} {{.Exited}}'
podman network ls --format 'network:{{.Name}} {{.ID}}' | sort
podman volume ls --format 'volume:{{.Name}} {{.Labels}}' | sort`,
  templates: [
    [
      "container",
      {
        name: ["one", "two"],
        image: ["localhost/plain:1", "localhost/plain:2"],
        networks: [["none"], ["none"], ["n1"]],
        volumes: optional(["v0:/data"]),
        environment: optional({ A: "1" }),
        running: [false, false, true],
      },
    ],
    ["container_network", { name: ["n1", "n2"], internal: optional(true), labels }],
    ["container_volume", { name: ["v0", "v1"], labels, on_remove: deleted }],
  ],
  manualChanges: ["podman rm -ft0 one", "podman stop -t0 two", "podman network rm n2", "podman volume rm v1"],
};

const flatpak: Theme = {
  name: "flatpak",
  packages: "flatpak",
  prepare: String.raw`rm -r /usr/share/flatpak/triggers; mkdir -p /tmp/build/usr /tmp/build/files
for name in org.test.One org.test.Two; do printf '[Runtime]\nname=%s\n' $name >/tmp/build/metadata
  flatpak build-export --runtime /srv/flatpak /tmp/build stable; done
for name in first second; do flatpak remote-add --no-gpg-verify $name file:///srv/flatpak; done`,
  restore: "flatpak uninstall -y --noninteractive --all",
  probe: `flatpak list --all --columns=application,origin | awk '{ print "flatpak:" $1, $2 }'`,
  templates: [
    ["flatpak", { name: ["org.test.One", "org.test.Two"], remote: ["first", "second"], on_remove: deleted }],
    ["flatpak", { name: ["org.test.One"], state: ["absent"] }],
  ],
  manualChanges: ["uninstall", "install first"].map(
    (command) => `flatpak ${command} -y --noninteractive org.test.One`,
  ),
};

/** snapd needs the Snap Store, so this theme uses the lab's stand-in. It checks the life cycle, but not snapd. */
const snap: Theme = {
  name: "snap",
  prepare: `cat >/usr/bin/snap <<'END'\n${snapStandIn}\nEND
chmod +x /usr/bin/snap; touch /run/snapd.socket; snap install one`,
  templates: [
    [
      "snap",
      {
        name: ["one", "two"],
        channel: optional("edge", "2/stable"),
        hold: optional(true, false),
        options: optional({ a: "1" }, { a: "2", b: "x" }),
        on_remove: deleted,
      },
    ],
    ["snap", { name: ["one", "two"], state: ["absent"] }],
  ],
  manualChanges: ["snap remove two", "snap set one a=9", "snap refresh --channel=latest/beta one"],
};

/** The themes for the kinds whose programs keep their objects in a private store. */
export const containerThemes: readonly Theme[] = [containers, flatpak, snap];
