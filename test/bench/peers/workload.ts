/**
 * @module The workload that every tool applies: 20 steps and a handler. An independent shell script verifies the
 * result.
 */
import type { LabHost } from "../../support/lab/host.ts";

const upTo = (count: number) => [...Array(count).keys()];

/** The managed objects in step order. The first file notifies the handler, which restarts the service. */
export const workload = {
  package: "tree",
  directories: ["/srv/app", "/srv/app/conf"],
  files: ["/etc/lab-web/config", ...upTo(9).map((n) => `/srv/app/conf/part${n}`)],
  linesFile: "/etc/app.ini",
  lines: upTo(5).map((n) => ({ pattern: `^key${n}=`, line: `key${n}=value` })),
  link: { path: "/srv/app/current", target: "/srv/app/conf" },
  service: "lab-web",
} as const;

export const notifyingFile = workload.files[0];

/**
 * Returns a file's only line, without the newline. Only the file that notifies the handler differs between releases.
 */
export const fileContent = (path: string, release: number): string =>
  path === notifyingFile ? `greeting=release${release}` : `content of ${path}`;

/** Returns a script that fails unless the host is in the desired state. It starts one process per check. */
export function buildCheckScript(release: number): string {
  const { directories, files, lines, linesFile, link, service } = workload;
  const prints = (command: string, text: string) => `[ "$(${command})" = '${text}' ]`;
  return [
    "set -e",
    prints(`dpkg-query -Wf '\${Status}' ${workload.package}`, "install ok installed"),
    ...directories.map((path) => prints(`stat -c '%F %a %U %G' ${path}`, "directory 755 root root")),
    ...files.flatMap((path) => [
      prints(`stat -c '%a %U %G' ${path}`, "640 root root"),
      prints(`cat ${path}`, fileContent(path, release)),
    ]),
    ...lines.map(({ pattern, line }) => prints(`grep '${pattern}' ${linesFile}`, line)),
    prints(`readlink ${link.path}`, link.target),
    `systemctl -q is-enabled ${service}`,
    `systemctl -q is-active ${service}`,
  ].join("\n");
}

/**
 * Returns a script that makes all changes on a host after {@link reset}, without checking the state before or after.
 */
export function buildChangeScript(release: number): string {
  const { directories, files, lines, linesFile, link, service } = workload;
  return [
    "set -e",
    `DEBIAN_FRONTEND=noninteractive apt-get -qy install ${workload.package} </dev/null`,
    `mkdir ${directories.join(" ")}`,
    ...files.map((path) => `echo '${fileContent(path, release)}' >${path}`),
    `chmod 640 ${files.join(" ")}`,
    ...lines.map(({ line }) => `echo ${line} >>${linesFile}`),
    `ln -s ${link.target} ${link.path}`,
    `systemctl -q enable --now ${service}`,
  ].join("\n");
}

/**
 * Verifies that a host is in the desired state and that the service serves the given release.
 * @returns whether the service was started since the last call
 * @throws LabError if the host is not in the desired state
 */
export async function verify(host: LabHost, release: number): Promise<boolean> {
  const log = await host.must(`set -x
${buildCheckScript(release)}
cmp ${notifyingFile} /run/lab-web/served
cat /run/lab-web/log
: >/run/lab-web/log`);
  return log.includes("started");
}

/** Undoes every step. */
export const reset = (host: LabHost): Promise<string> =>
  host.must(`set -e
systemctl disable --now ${workload.service}
dpkg --purge ${workload.package}
rm -rf ${workload.directories[0]} ${notifyingFile} /run/lab-web
echo '# settings' >${workload.linesFile}`);
