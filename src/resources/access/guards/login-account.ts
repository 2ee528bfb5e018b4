/** @module Guards the files that define the login user's account. */
import { listSensitivePaths, raw } from "../../framework/index.ts";
import { type Guard, hasChanged } from "./guard.ts";
import inspectAccount from "./login-account.sh";

const problems = new Map([
  ["missing", "that user does not exist"],
  ["shell", "the shell of that user is missing or does not allow logins"],
  ["startup", "the shell of that user exits before it runs a command, for example because of a startup file"],
  [
    "path",
    "the shell of that user cannot find standard programs, for example because a startup file replaces PATH",
  ],
  ["nologin", "a nologin file blocks the logins of all users except root"],
]);

/** The guard of the login user's account and shell. Other guards report the loss of a group that grants SSH or sudo access. */
export const loginAccountGuard: Guard = {
  subject: "the account of the login user",
  paths: listSensitivePaths("accounts", "accountPolicy", "shells"),
  discover: raw(
    `[ -z "$c3x_home" ] || printf '%s\\n' "$c3x_shell" "$c3x_home/.bashrc" "$c3x_home/.zshenv" | c3x_guard`,
  ),
  protects: "login",
  inspect: raw(inspectAccount),
  compare(change) {
    const { before, after, login } = change;
    if (login === undefined) return [];
    const added = after.all("account-problem").find((one) => !before.all("account-problem").includes(one));
    const problem = problems.get(added ?? "");
    if (problem !== undefined)
      return [{ type: "lockout", text: `Conn3x logs in as ${login.user}. After this step, ${problem}.` }];
    const text = `This step changes the password, expiry or lookup of ${login.user}, or an account that sshd or sudo needs.`;
    return hasChanged(change, "account-entries") ? [{ type: "unverified", text }] : [];
  },
};
