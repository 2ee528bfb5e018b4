/**
 * @module Verifies the stack on a host by querying the programs that own it. The checks do not depend on the tool that
 * built the stack or on the names of its files.
 */
import { connect } from "node:net";
import type { LabHost } from "../../support/lab/host.ts";

/** The passwords that both tools receive as variables. */
export const passwords = {
  database_password: "bench-database-0123456789",
  redis_password: "bench-redis-0123456789",
};

const services = "postgresql@15-main redis-server nginx prometheus-node-exporter";

const sql = (query: string, password = passwords.database_password): string =>
  `PGPASSWORD=${password} psql -XAt -h 127.0.0.1 shop shop -c "${query}"`;

const redis = (command: string): string => `REDISCLI_AUTH=${passwords.redis_password} redis-cli ${command}`;

/** Returns the expected output of each shell command, including its error output. */
const listChecks = ({ name }: LabHost): Readonly<Record<string, string | RegExp>> => ({
  "id -Gn alice; id -Gn bob; getent passwd alice bob | cut -d: -f7":
    "alice adm\nbob developers\n/bin/bash\n/bin/bash",
  "for u in alice bob; do runuser -u $u -- ssh-keygen -lf /home/$u/.ssh/authorized_keys; done | cut -d' ' -f3":
    "alice\nbob",
  "stat -c '%U %a' /home/bob/.ssh /home/bob/.ssh/authorized_keys": "bob 700\nbob 600",
  "runuser -u alice -- sudo -n id -un; sudo -l -U bob": /^root\nUser bob is not allowed/,
  "nft list ruleset | grep 'tcp dport' | tr -d '\\t' | sort":
    "ip saddr 192.0.2.0/24 tcp dport 9100 accept\ntcp dport 22 accept\ntcp dport 443 accept\ntcp dport 80 accept",
  "systemctl is-enabled nftables conn3x-firewall": /^enabled$/m,
  [sql(
    "SELECT current_setting('max_connections'), current_setting('work_mem'), current_setting('is_superuser'), similarity('a', 'a')",
  )]: "50|8MB|off|1",
  [sql("SELECT datdba::regrole, datcollate FROM pg_database WHERE datname = 'shop'")]: "shop|C.UTF-8",
  [sql("SELECT 1", "wrong")]: /password authentication failed/,
  "runuser -u postgres -- psql -XAtc 'SELECT type, address, auth_method FROM pg_hba_file_rules' | tail -n 1":
    "hostssl|192.0.2.0|scram-sha-256",
  "ss -Hltn4 sport = :5432": /0\.0\.0\.0:5432/,
  "redis-cli ping": /^NOAUTH/,
  [redis("config get maxmemory")]: `maxmemory\n${64 * 2 ** 20}`,
  "stat -c %a /etc/redis; dpkg-statoverride --list /etc/redis": "2750\nredis redis 2750 /etc/redis",
  "busybox wget -qO- http://127.0.0.1/health": "ok",
  "busybox wget -qO- http://127.0.0.1:9100/metrics | grep ^conn3x": `conn3x_host_info{host="${name}",team="shop"} 1`,
  [`systemctl is-active ${services} | uniq`]: "active",
  "systemctl is-enabled postgresql redis-server nginx prometheus-node-exporter | uniq": "enabled",
});

/** Whether the controller may connect to each port. A program listens on all of them. */
const reachability = [
  [80, true],
  [5432, false],
  [9100, false],
] as const;

/** The time after which a connection on the lab's bridge counts as dropped by the firewall, in milliseconds. */
const connectTimeout = 2000;

/** Returns a description of each check that fails on a host. The list is empty if the stack is complete. */
export async function findStackProblems(host: LabHost): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const [command, expected] of Object.entries(listChecks(host))) {
    const actual = (await host.exec(`cd /; exec 2>&1; ${command}`)).stdout.trim();
    if (typeof expected === "string" ? actual !== expected : !expected.test(actual))
      problems.push(`${host.name}: ${command}\nExpected: ${expected}\nActual: ${actual}`);
  }
  const reached = await Promise.all(reachability.map(([port]) => canConnect(host.address, port)));
  for (const [index, [port, expected]] of reachability.entries())
    if (reached[index] !== expected)
      problems.push(`${host.name}: port ${port} is ${expected ? "closed" : "open"} for the controller.`);
  return problems;
}

/** Returns a string that changes whenever one of the stack's services is restarted. */
export const readServiceInvocations = (host: LabHost): Promise<string> =>
  host.must(`systemctl show --property=InvocationID ${services}`);

function canConnect(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: connectTimeout });
    for (const event of ["connect", "timeout", "error"])
      socket.on(event, () => {
        socket.destroy();
        resolve(event === "connect");
      });
  });
}
