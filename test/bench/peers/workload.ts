/**
 * @module What every tool is to make of a host: 20 steps and a handler. It is checked by a script that no tool takes part in.
 */
import type { LabHost } from "../../support/lab/host.ts";

const upTo = (count: number) => [...Array(count).keys()];

/** In the order of the steps. The first file notifies the handler, which restarts the service. */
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

/** The one line of a file, without its end. Releases differ in the file that notifies. */
export const contentOf = (path: string, release: number): string =>
  path === notifyingFile ? `greeting=release${release}` : `content of ${path}`;

/** A script that fails unless the host is as declared. It starts a process for each check. */
export function checks(release: number): string {
  const { directories, files, lines, linesFile, link, service } = workload;
  const prints = (command: string, text: string) => `[ "$(${command})" = '${text}' ]`;
  return [
    "set -e",
    prints(`dpkg-query -Wf '\${Status}' ${workload.package}`, "install ok installed"),
    ...directories.map((path) => prints(`stat -c '%F %a %U %G' ${path}`, "directory 755 root root")),
    ...files.flatMap((path) => [
      prints(`stat -c '%a %U %G' ${path}`, "640 root root"),
      prints(`cat ${path}`, contentOf(path, release)),
    ]),
    ...lines.map(({ pattern, line }) => prints(`grep '${pattern}' ${linesFile}`, line)),
    prints(`readlink ${link.path}`, link.target),
    `systemctl -q is-enabled ${service}`,
    `systemctl -q is-active ${service}`,
  ].join("\n");
}

/** A script that makes all changes on a host that was {@link reset}, without looking before or after. */
export function changes(release: number): string {
  const { directories, files, lines, linesFile, link, service } = workload;
  return [
    "set -e",
    `DEBIAN_FRONTEND=noninteractive apt-get -qy install ${workload.package} </dev/null`,
    `mkdir ${directories.join(" ")}`,
    ...files.map((path) => `echo '${contentOf(path, release)}' >${path}`),
    `chmod 640 ${files.join(" ")}`,
    ...lines.map(({ line }) => `echo ${line} >>${linesFile}`),
    `ln -s ${link.target} ${link.path}`,
    `systemctl -q enable --now ${service}`,
  ].join("\n");
}

/**
 * Checks the end state, and that the service serves this release.
 * @returns whether the service was started since the last call
 * @throws LabError when the host is not as declared
 */
export async function verify(host: LabHost, release: number): Promise<boolean> {
  const log = await host.must(`set -x
${checks(release)}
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
