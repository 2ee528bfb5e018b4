/**
 * @module Settings of `conn3x_selinux`.
 */
import { bool, matching, oneOf, onRemove, string } from "../../framework/index.ts";

function checkPort(port: string): string | undefined {
  const [, low, high] = /^([1-9]\d*)(?:-([1-9]\d*))?\/(?:tcp|udp|sctp|dccp)$/.exec(port) ?? [];
  const isValid = Number(high ?? low) <= 65535 && (high === undefined || Number(low) < Number(high));
  return isValid
    ? undefined
    : 'must be a port or a range with its protocol, such as "8080/tcp" or "6000-6010/udp"';
}

export type SelinuxSettings = typeof selinuxSettings;

export const selinuxSettings = {
  mode: oneOf(["enforcing", "permissive", "disabled"], {
    optional: true,
    observed: true,
    oneOf: "subject",
    description:
      "`enforcing`, `permissive` or `disabled`. To and from `disabled` takes a reboot. From there only `permissive` is accepted, and that boot labels all files.",
  }),
  boolean: string({
    optional: true,
    identity: true,
    oneOf: "subject",
    description: "Name of a boolean of the policy. Needs `enabled`.",
    check: matching(/^\w+$/, 'the name of a boolean such as "httpd_can_network_connect"'),
  }),
  enabled: bool({ optional: true, observed: true, description: "The value of `boolean`." }),
  files: string({
    optional: true,
    identity: true,
    oneOf: "subject",
    description:
      "A regular expression for paths, such as `/srv/web(/.*)?`. Needs `type`. Existing files are labelled anew whenever the rule changes.",
    check: matching(/^\/\S+$/, 'a pattern for absolute paths without spaces, such as "/srv/web(/.*)?"'),
  }),
  port: string({
    optional: true,
    identity: true,
    oneOf: "subject",
    description: "A port or range with its protocol: `8080/tcp`. Needs `type`.",
    check: checkPort,
  }),
  type: string({
    optional: true,
    observed: true,
    description: "The type of `files` or `port`: `httpd_sys_content_t`, `http_port_t`.",
    check: matching(/^\w[\w.]*$/, 'a type such as "http_port_t"'),
  }),
  on_remove: onRemove,
};
