/** @module Declares the `name` setting that the service step and the service handler share. */
import { runningServiceKey, string } from "../../framework/index.ts";

/**
 * Declares a setting that names a service, using the characters that systemd.unit(5) allows.
 *
 * @param more a sentence to append to the setting's description
 */
export const serviceName = (more?: string) =>
  string({
    required: true,
    equivalent: (a, b) => runningServiceKey(a) === runningServiceKey(b),
    description: `The name of the service, such as \`nginx\`. With systemd, this can be any unit, such as \`backup.timer\`.${more === undefined ? "" : ` ${more}`}`,
    check(name, show) {
      if (!/^[A-Za-z0-9:_.@\\][A-Za-z0-9:_.@\\-]*$/.test(name))
        return `must be the name of a unit such as "nginx" or "nginx.service"${show(`, not "${name}"`)}`;
      const [, template, type = ""] = /^(.*@)(\.[a-z]+)?$/.exec(name) ?? [];
      if (template === undefined) return undefined;
      const example = show(`, such as "${template}NAME${type}"`);
      return `must name an instance, not a template unit. Add the instance name after the @${example}`;
    },
  });
