/**
 * @module Chooses how to connect to each host: with the built-in `ssh2` client, with the system's `ssh`, through
 * `exec_command`, or locally.
 */

import { mayStartPrograms } from "../../../platform/process/start.ts";
import { findCertificateFile } from "../auth/private-key.ts";
import { HostError, programRefusedError } from "../host-error.ts";
import type { SshLoginSettings, TransportName } from "../login/login.ts";
import { createExecTransport } from "./exec-transport.ts";
import { createLocalTransport } from "./local-transport.ts";
import { createOpensshTransport } from "./openssh-transport.ts";
import { createSsh2Transport, type Ssh2TransportOptions } from "./ssh2-transport.ts";
import type { Transport } from "./transport.ts";

export function createTransport(options: Ssh2TransportOptions = {}): Transport {
  const transports: Readonly<Record<TransportName, Transport>> = {
    ssh2: createSsh2Transport(options),
    openssh: createOpensshTransport(options),
    local: createLocalTransport(),
  };
  return {
    async connect(login, signal) {
      checkAddress(login);
      if (login.execCommand !== undefined) {
        if (!mayStartPrograms()) throw programRefusedError(login.host, "exec_command");
        return createExecTransport().connect(login, signal);
      }
      const name = await selectTransport(login);
      if (name !== "ssh2" && !mayStartPrograms())
        throw programRefusedError(login.host, `The "${name}" transport`);
      return transports[name].connect(login, signal);
    },
  };
}

/**
 * Chooses the transport for a host. The default is the built-in `ssh2` client, which does not support certificates. If
 * a certificate is configured or exists next to the key file, the default is `openssh` instead.
 */
async function selectTransport({
  transport,
  privateKey,
  privateKeyFile,
  certificateFile,
  host,
}: SshLoginSettings): Promise<TransportName> {
  if (transport === "ssh2" && certificateFile !== undefined) {
    throw new HostError(
      "login_settings",
      host,
      'The "ssh2" transport does not support certificate_file',
      'Set transport to "openssh".',
    );
  }
  if (transport !== undefined) return transport;
  const namesFile = privateKey === undefined && privateKeyFile !== undefined;
  const certificate = certificateFile ?? (namesFile ? await findCertificateFile(privateKeyFile) : undefined);
  return certificate === undefined ? "ssh2" : "openssh";
}

/** Rejects an address that is empty, is a URL, is in brackets, or includes a user name or port. */
function checkAddress({ address, host }: SshLoginSettings): void {
  const refuse = (message: string, advice: string): never => {
    throw new HostError("login_settings", host, message, advice);
  };
  const quoted = JSON.stringify(address);
  if (address.trim() === "") refuse("The address is empty", "Set address to a host name or IP address.");
  if (/^[a-z]+:\/\//i.test(address)) {
    refuse(
      `The address ${quoted} is a URL`,
      "Set address to the host name only, and use the port and user settings for the other parts.",
    );
  }
  const at = address.lastIndexOf("@");
  if (at >= 0) {
    const [user, name] = [address.slice(0, at), address.slice(at + 1)];
    refuse(
      `The address ${quoted} includes a user name`,
      `Set user = ${JSON.stringify(user)} and address = ${JSON.stringify(name)}.`,
    );
  }
  const [, bracketed, plain, port] = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d*))?$/.exec(address) ?? [];
  if (port !== undefined) {
    refuse(
      `The address ${quoted} includes a port`,
      `Set port = ${port || 22} and address = ${JSON.stringify(bracketed ?? plain)}.`,
    );
  }
  if (bracketed !== undefined) {
    refuse(`The address ${quoted} must not be in brackets`, `Set address = ${JSON.stringify(bracketed)}.`);
  }
}
