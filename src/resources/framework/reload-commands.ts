/** @module Recognises the commands that only test or reload a configuration, so that they cannot be a migration (rule C24). */

/** `systemctl start` and `restart` are missing, because a unit of the type `oneshot` can run anything. */
const reloadCommands = [
  /^systemctl (?:--\S+ )*(?:daemon-reload|daemon-reexec|reload|reset-failed)(?: |$)/,
  /^service \S+ (?:reload|configtest)$/,
  /^nginx (?:-q?tq?|-s reload)(?: |$)/,
  /^apache2?ctl (?:-t|configtest|graceful)$/,
  /^(?:haproxy -c|sshd -t|postfix (?:check|reload)|rndc reload|udevadm control|firewall-cmd --reload)(?: |$)/,
  /^(?:sysctl|newaliases|postmap|ldconfig|update-ca-certificates|update-ca-trust|systemd-tmpfiles)(?: |$)/,
];

/** Checks whether a command line consists of such commands. Any other syntax of the shell than `&&` and `;` rules that out. */
export const isReloadCommand = (line: string): boolean =>
  line
    .trim()
    .split(/&&|[;\n]/)
    .map((command) => command.trim().replace(/^(?:sudo )?(?:\/(?:usr\/)?s?bin\/)?/, ""))
    .every((command) => /^[\w@:=./ -]+$/.test(command) && reloadCommands.some((one) => one.test(command)));
