/** @module Guards the PAM and TCP wrapper settings that decide whether a login or privilege escalation is allowed. */
import { script } from "../../framework/index.ts";
import { type Guard, hasChanged, listChangedLines } from "./guard.ts";

/** The PAM services of sshd and sudo, and the files that Debian, Red Hat and SUSE include in them. */
const pamFiles =
  "sshd sudo common-auth common-account common-session common-session-noninteractive system-auth password-auth postlogin"
    .split(" ")
    .map((name) => `/etc/pam.d/${name}`);
/** The PAM services that matter only to a login that escalates its privileges without sudo. */
const otherPamFiles = ["/etc/pam.d/su", "/etc/pam.d/doas"];
/** pam_env(8) reads this file without expanding variables, so `PATH=/opt/bin:$PATH` hides sudo and the shell's tools. */
const environmentFile = "/etc/environment";
const accessFiles = ["/etc/hosts.allow", "/etc/hosts.deny", "/etc/security/access.conf"];

/** Matches a limit (limits.conf(5)) that forbids sudo or logins, or that is too low to start a shell. */
const blockingLimit =
  /\s(?:nonewprivs\s+1|max(?:sys)?logins\s+[01]|(?:nproc|nofile)\s+\d{1,2}|(?:as|data)\s+\d{1,5})\b/;

/** The guard of the login policy. Only a real login can evaluate it, so the plan reports every relevant change. */
export const loginPolicyGuard: Guard = {
  subject: "the login policy",
  paths: [
    ...pamFiles,
    ...otherPamFiles,
    ...accessFiles,
    environmentFile,
    "/etc/security/limits.conf",
    "/etc/security/limits.d",
  ],
  protects: "login",
  inspect: script`c3x_print_settings pam ${pamFiles}
c3x_print_settings other-pam ${otherPamFiles}
c3x_section login-path; grep -E '^[[:space:]]*(export )?PATH=' ${environmentFile} 2>/dev/null
c3x_print_settings access ${accessFiles}
c3x_print_settings limits /etc/security/limits.conf /etc/security/limits.d/*.conf`,
  compare(change) {
    const { after, login } = change;
    if (login === undefined) return [];
    const domains = ["*", login.user, ...(after.get("groups") ?? "").split(" ").map((group) => `@${group}`)];
    const blocksLogin = (line: string) =>
      after.lines("limits").includes(line) &&
      blockingLimit.test(line) &&
      (domains.includes(line.trim().split(/\s/)[0]!) || /^\s*\S*[:%]/.test(line));
    const changes = {
      "the PAM configuration of sshd or sudo": hasChanged(change, "pam"),
      "the PAM configuration of su or doas":
        login.user !== "root" && login.sudo === undefined && hasChanged(change, "other-pam"),
      "PATH to a value without /usr/bin":
        hasChanged(change, "login-path") &&
        !/[="':]\/usr\/bin\/?(?:[:"']|$)/.test(after.lines("login-path").at(-1) ?? "=/usr/bin"),
      "the list of clients that may log in": hasChanged(change, "access"),
      [`a resource limit of ${login.user}`]: listChangedLines(change, "limits").some(blocksLogin),
    };
    return Object.entries(changes).flatMap(([subject, isChanged]) =>
      isChanged
        ? [{ type: "unverified", text: `This step changes ${subject}, which can block the login.` }]
        : [],
    );
  },
};
