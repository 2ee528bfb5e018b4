/**
 * @module The `conn3x_reboot` step, which reboots a host and waits until it is back up.
 *
 * A reboot is verified by a change of the kernel's boot ID (random(4)). Clocks and dropped connections are not reliable
 * evidence.
 *
 * It avoids these problems of similar tools:
 * - The dropped connection is treated as a failure (hashicorp/terraform#17844).
 * - A host that is still shutting down responds and is considered rebooted (ansible/ansible#78007).
 * - The wait ends when a login is rejected while the host is booting.
 */

import {
  type ApplyRequest,
  type CommandResponse,
  defineStep,
  detectRebootRequired,
  type FactQuery,
  type FollowUpHooks,
  type Operation,
  type Refusal,
  ResponseError,
  raw,
  runsWhenChanged,
  script,
} from "../../framework/index.ts";
import { defaultTimeout, type RebootSettings, rebootSettings } from "./schema.ts";

/**
 * The information needed to reboot a host. These fields are fetched just before the step is applied, and are undefined
 * during a plan or refresh.
 */
interface RebootFacts {
  readonly bootId?: string;
  readonly isRoot?: boolean;
  readonly isRequired?: boolean;
}

const runCondition = runsWhenChanged(rebootSettings, ["boot_id"]);

/** A no-op query. There is nothing to refresh, because rebooting the host manually does not count as drift. */
const emptyBootQuery: FactQuery<RebootFacts, null, unknown> = {
  subject: () => null,
  buildScript: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: {} })),
};

export const rebootKind = defineStep({
  name: "reboot",
  inImage: "skip",
  awaitsHost: true,
  description:
    "Reboots the host and waits until it accepts commands again. The reboot happens when the step is first applied and whenever `triggers` changes. It requires root privileges.",
  example: `step "kernel" {
  package {
    name = "linux-image-amd64"
  }
}

step "boot" {
  reboot {
    only_if_required = true
    triggers         = { kernel = step.kernel.revision }
  }
}`,
  settings: rebootSettings,
  occupies: { id: { from: [], format: () => "reboot" } },
  read: {
    query: emptyBootQuery,
    followUp: createBootFollowUp(),
    values: () => ({}),
    onFailure: ({ failure, phase, settings, prior }) =>
      phase === "apply" && runCondition.hasToRun({ desired: settings, prior })
        ? [refuse(`it ${failure.state === "absent" ? "could not be inspected" : failure.why}.`)]
        : [],
  },
  plan: { modify: runCondition.modifyPlan },
  apply: rebootIfNeeded,
  display: {
    condition: ({ settings }) => (settings.only_if_required === true ? "only if the host requires it" : ""),
  },
  execution: {
    result: ({ responses, prior }) => ({
      attributes: { boot_id: parseBootId(responses.at(-1)) ?? prior?.boot_id ?? null },
      changed: true,
    }),
  },
});

const uuidPattern = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

const parseBootId = (response: CommandResponse | undefined): string | undefined => {
  const id = response?.stdout.toString("utf8").trim();
  return id !== undefined && uuidPattern.test(id) ? id : undefined;
};

function createBootFollowUp(): FollowUpHooks<RebootSettings, RebootFacts> {
  return {
    buildProbe: ({ purpose }) =>
      purpose === "act"
        ? {
            type: "script",
            script: script`cat /proc/sys/kernel/random/boot_id
id -u
${detectRebootRequired}`,
          }
        : undefined,
    parse({ response: { stdout } }) {
      const [bootId, uid, need] = stdout.toString("utf8").split("\n");
      if (!uuidPattern.test(bootId ?? ""))
        throw new ResponseError("did not report a boot ID, which is required to verify a reboot");
      return { bootId: bootId!, isRoot: uid === "0", isRequired: need === "required" };
    },
  };
}

function rebootIfNeeded(request: ApplyRequest<RebootSettings, RebootFacts>): readonly Operation[] {
  const {
    desired,
    facts: { bootId, isRoot, isRequired },
  } = request;
  if (!runCondition.hasToRun(request) || (desired.only_if_required && isRequired === false)) return [];
  if (isRoot !== true) return [refuse("a reboot requires root privileges. Set become in the ssh settings.")];
  return [startReboot, waitForNewBoot(bootId!, desired.timeout ?? defaultTimeout)];
}

const refuse = (reason: string): Refusal => ({
  do: "refuse",
  code: "reboot-unavailable",
  summary: "Cannot reboot the host",
  detail: `The host was not rebooted because ${reason}`,
});

/**
 * The operation that starts the reboot. `systemctl reboot` returns before the shutdown and reports any error. Without
 * systemd, a detached process reboots after a short delay, so that the response arrives before the connection drops.
 */
const startReboot: Operation = {
  do: "script",
  script: script`if [ -d /run/systemd/system ]; then systemctl reboot
else setsid sh -c 'sleep 1; reboot || shutdown -r now' </dev/null >/dev/null 2>&1 & fi`,
  purpose: "reboot the host",
  dedicatedChannel: true,
  timeout: 60,
  endsConnection: true,
};

/**
 * Returns the operation that waits until the host has a new boot ID and permits logins (nologin(5)). A host that is
 * still shutting down reports the old ID.
 */
const waitForNewBoot = (before: string, timeout: number): Operation => ({
  do: "wait",
  probe: {
    type: "script",
    script: script`b=$(cat /proc/sys/kernel/random/boot_id) || exit 1
if [ "$b" = ${before} ]; then echo 'the boot ID has not changed' >&2; exit 1; fi
if [ -e /run/nologin ]; then echo 'the host does not permit logins yet' >&2; exit 1; fi
echo "$b"`,
  },
  interval: 1,
  timeout,
  purpose: "the host to finish rebooting",
  advice:
    "Check the host's console. If the host is a container, it may share the boot ID of the underlying machine, which does not change when the container reboots.",
  reconnect: true,
});
