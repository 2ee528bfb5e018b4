/** @module The circuit of the `zones` benchmark, and the check of its result on the hosts. */
import { equal, ok } from "node:assert/strict";
import type { LabHost } from "../../support/lab/host.ts";
import type { Lab } from "../../support/lab/lab.ts";

/** A lab whose hosts form one zone. */
export interface LabZone {
  readonly name: string;
  readonly lab: Lab;
  readonly hosts: readonly LabHost[];
}

const batchSize = 10;
const pages = ["about", "cart", "help", "index", "orders"];

/** Returns a circuit with 12 steps for each host, a handler, and a rollout that starts with one canary host. */
export function formatShopCircuit(zones: readonly LabZone[]): string {
  const entries = zones.flatMap(({ name: zone, lab, hosts }) =>
    hosts.map(
      ({ name, address, hostKey }) =>
        `${name} = { address = "${address}", zone = "${zone}", host_key = "${hostKey}", private_key_file = "${lab.keyFile}" }`,
    ),
  );
  return `circuit "shop" {
  hosts = {
    ${entries.join("\n    ")}
  }
  ssh {
    user   = "deploy"
    become = true
    agent  = false
  }
  rollout {
    first = ["${zones[0]!.hosts[0]!.name}"]
    batch = [1, ${batchSize}]
  }
  step "package" {
    package {
      name = "conn3x-demo"
    }
  }
  step "user" {
    user {
      name   = "shop"
      system = true
    }
  }
  step "directory" {
    directory {
      path  = "/srv/shop"
      owner = step.user.name
    }
  }
  step "page" {
    for_each = toset(${JSON.stringify(pages)})
    file {
      path    = "/srv/shop/\${each.key}.html"
      content = "\${each.key} of \${host.name}\\n"
    }
  }
  step "environment" {
    line {
      path = "/etc/environment"
      line = "SHOP_HOST=\${host.name}"
    }
  }
  step "cleanup" {
    cron {
      name     = "shop"
      schedule = "@daily"
      command  = "/bin/true shop"
    }
  }
  step "config" {
    file {
      path    = "/etc/lab-web/config"
      content = "listen \${host.address}\\n"
    }
    notify = [handler.restart]
  }
  step "service" {
    service {
      name    = "lab-web"
      enabled = true
    }
  }
  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
}
`;
}

const readResult = `dpkg-query -W -f '\${Status}\\n' conn3x-demo; stat -c %U /srv/shop; cat /srv/shop/*.html
grep SHOP_HOST /etc/environment; grep -rh '/bin/true shop' /etc/cron.d /var/spool/cron | wc -l
systemctl is-enabled lab-web; cat /run/lab-web/served /run/lab-web/log`;

/** Prints the times of the first step and of the handler. */
const readTimes = "stat -c %.6Y /var/lib/dpkg/info/conn3x-demo.list /run/lab-web/served";

/**
 * Checks each host without Conn3x, and the order of the rollout from the times of the hosts' files.
 * @param hosts all hosts, starting with the canary
 * @throws AssertionError
 */
export async function verifyShop(hosts: readonly LabHost[]): Promise<void> {
  const periods: { readonly start: number; readonly end: number }[] = [];
  for (const host of hosts) {
    const expected = [
      ...["install ok installed", "shop", ...pages.map((page) => `${page} of ${host.name}`)],
      ...[`SHOP_HOST=${host.name}`, "1", "enabled", `listen ${host.address}`, "started"],
    ];
    equal(await host.must(readResult), `${expected.join("\n")}\n`);
    const [start = NaN, end = NaN] = (await host.must(readTimes)).split("\n").map(Number);
    periods.push({ start, end });
  }
  const [canary, ...others] = periods;
  ok(
    others.every(({ start }) => start > canary!.end),
    "A host was changed before the canary had finished.",
  );
  const countChanging = (time: number) =>
    periods.filter(({ start, end }) => start <= time && time <= end).length;
  ok(
    periods.every(({ start }) => countChanging(start) <= batchSize),
    `More than ${batchSize} hosts were changed at once.`,
  );
}
