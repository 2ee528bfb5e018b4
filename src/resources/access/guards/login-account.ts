/** @module Guards the files that define the login user's account. */
import { raw } from "../../framework/index.ts";
import { type Guard, hasChanged } from "./guard.ts";
import inspectAccount from "./login-account.sh";

const problems = new Map([
  ["missing", "that user does not exist"],
  ["shell", "the shell of that user is missing or does not allow logins"],
  ["nologin", "a nologin file blocks the logins of all users except root"],
]);

/** The guard of the login user's account. Other guards report the loss of a group that grants SSH or sudo access. */
export const loginAccountGuard: Guard = {
  subject: "the account of the login user",
  paths: ["/etc/passwd", "/etc/shadow", "/etc/group", "/etc/nsswitch.conf", "/etc/nologin", "/run/nologin"],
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
