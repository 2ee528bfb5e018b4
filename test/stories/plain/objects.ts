/** @module Reads and changes the objects of a host with the programs that own them, without Conn3x. */
import type { LabHost } from "../../support/lab/host.ts";
import { type BlockType, formatPublicKey, objectNames } from "./configuration.ts";

const keyFile = "/home/plain/.ssh/authorized_keys";

const listing = `ls /etc/story-*; ssh-keygen -lf ${keyFile}; getent passwd | cut -d: -f1
sudo -l -U plain | grep -o 'sudo-.'; nft list ruleset | grep -o 'dport .* accept'`;

/** Returns the names of the objects that are in effect on a host. */
export async function listObjects(host: LabHost): Promise<ReadonlySet<string>> {
  const words = new Set((await host.exec(listing)).stdout.split(/[\s,]+/));
  return new Set(
    Object.values(objectNames)
      .flat()
      .filter((name) => words.has(name)),
  );
}

export const getObjectType = (name: string): BlockType =>
  (Object.keys(objectNames) as BlockType[]).find((type) => objectNames[type].some((one) => one === name))!;

/** Authorizes a key by hand, so that it exists before a resource declares it. */
export const plantKey = (host: LabHost, name: string): Promise<string> =>
  host.must(`echo '${formatPublicKey(name)}' >>${keyFile}`);
