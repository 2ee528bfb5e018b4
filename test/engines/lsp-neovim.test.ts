/** @module Drives `conn3x lsp` through headless Neovim, with the configuration from docs/guides/install.md. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { builtProgram } from "../support/program.ts";
import { findTestProgram } from "./programs.ts";

const nvim = findTestProgram("nvim");
const guide = readFileSync(join(import.meta.dirname, "../../docs/guides/install.md"), "utf8");

const circuit = `circuit "web" {
  hosts = { web1 = "192.0.2.1" }

  step "config" {
    file {
      path    = "/etc/nginx/conf.d/gzip.conf"
      content = "gzip on;"
      mode    = "0644"
    }
    notify = [handler.reload]
  }

  handler "reload" {
    service {
      name   = "nginx"
      action = "reload"
    }
  }
}
`;

/** Lua functions for the scripts below. Neovim sends most requests asynchronously, so the scripts wait for their effects. */
const helpers = `
local function await(condition)
  assert(vim.wait(60000, condition, 10), "timed out")
end
local function open(name)
  vim.cmd.edit(name)
  await(function() return #vim.lsp.get_clients({ bufnr = 0 }) > 0 end)
end
local function get_text(buffer)
  return table.concat(vim.api.nvim_buf_get_lines(buffer or 0, 0, -1, true), "\\n") .. "\\n"
end
local function await_edit(action)
  local before = get_text()
  action()
  await(function() return get_text() ~= before end)
  return get_text()
end
local function await_errors()
  local errors
  await(function()
    errors = vim.diagnostic.get(0, { severity = vim.diagnostic.severity.ERROR })
    return #errors > 0
  end)
  return errors
end
`;

/** Runs the body of a Lua function in a new repository that contains the circuit, and returns its result. */
async function runInNeovim(script: string): Promise<unknown> {
  const home = mkdtempSync(join(tmpdir(), "conn3x-neovim-"));
  onTestFinished(() => rmSync(home, { recursive: true, force: true }));
  const cwd = join(home, "site");
  mkdirSync(join(cwd, ".git"), { recursive: true });
  const files = {
    "site/web.circuit.hcl": circuit,
    conn3x: `#!/bin/sh\nexec '${process.execPath}' '${builtProgram.file}' "$@"\n`,
    "init.lua": /^```lua\n(.*?)^```$/ms.exec(guide)![1]!,
    "script.lua": `${helpers}\nio.stdout:write(vim.json.encode((function()\n${script}\nend)()))`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text, { mode: 0o755 });
  const { status, stdout, stderr } = await builtProgram.spawn(
    nvim!,
    ["--headless", "-u", "../init.lua", "-l", "../script.lua"],
    { cwd, env: { HOME: home, PATH: `${home}${delimiter}${process.env.PATH}` } },
  );
  expect(status, stderr).toBe(0);
  expect(readFileSync(join(cwd, "web.circuit.hcl"), "utf8")).toBe(circuit);
  return JSON.parse(stdout);
}

describe.skipIf(nvim === undefined)("Neovim with the guide's configuration", () => {
  test("attaches to circuit and test files, but not to other HCL files", async () => {
    const attached = await runInNeovim(`
      vim.cmd.edit("main.tf")
      vim.cmd.edit("image.pkr.hcl")
      open("web.circuit.hcl")
      open("web.circuittest.hcl")
      local buffers = vim.tbl_keys(vim.lsp.get_clients()[1].attached_buffers)
      return vim.fn.sort(vim.tbl_map(vim.fn.bufname, buffers))`);
    expect(attached).toEqual(["web.circuit.hcl", "web.circuittest.hcl"]);
  });

  test("reports a misspelt setting in an unsaved edit, and clears the error after the quick fix", async () => {
    const result = await runInNeovim(`
      open("web.circuit.hcl")
      vim.cmd("%s/mode /mdoe /")
      local errors = await_errors()
      vim.fn.search("mdoe")
      local text = await_edit(function() vim.lsp.buf.code_action({ apply = true }) end)
      await(function() return #vim.diagnostic.get(0) == 0 end)
      return { errors = errors, text = text }`);
    expect(result).toMatchObject({
      errors: [{ lnum: 7, col: 6, end_col: 10, message: expect.stringContaining("mdoe") }],
      text: circuit,
    });
  });

  test.each([
    ["a setting", "s/mode .*/ow/", "owner"],
    ["a handler in an unclosed list", "s/handler.reload]/handler./", "reload"],
  ])("completes %s", async (_, edit, label) => {
    const labels = await runInNeovim(`
      open("web.circuit.hcl")
      vim.cmd("%${edit}")
      vim.o.virtualedit = "onemore"
      vim.cmd("normal! $l")
      local client = vim.lsp.get_clients()[1]
      local position = vim.lsp.util.make_position_params(0, client.offset_encoding)
      local result = client:request_sync("textDocument/completion", position, 60000, 0).result
      return vim.tbl_map(function(item) return item.label end, result.items or result)`);
    expect(labels).toContain(label);
  });

  test("shows the documentation of a setting", async () => {
    const text = await runInNeovim(`
      open("web.circuit.hcl")
      vim.fn.search("mode")
      vim.lsp.buf.hover()
      await(function() return vim.b.lsp_floating_preview ~= nil end)
      return get_text(vim.api.nvim_win_get_buf(vim.b.lsp_floating_preview))`);
    expect(text).toMatch(/mode.*string.*octal/is);
  });

  test("jumps from a notification to the handler", async () => {
    const line = await runInNeovim(`
      open("web.circuit.hcl")
      local start = vim.fn.search("reload]")
      vim.lsp.buf.definition()
      await(function() return vim.fn.line(".") ~= start end)
      return vim.fn.getline(".")`);
    expect(line).toBe('  handler "reload" {');
  });

  test("renames a handler and its references, and adds a moved block", async () => {
    const text = await runInNeovim(`
      open("web.circuit.hcl")
      vim.fn.search("reload]")
      return await_edit(function() vim.lsp.buf.rename("refresh") end)`);
    const moved = "\n  moved {\n    from = handler.reload\n    to   = handler.refresh\n  }\n";
    expect(text).toContain(moved);
    expect(String(text).replace(moved, "")).toBe(circuit.replace(/(?<=handler(\.| "))reload/g, "refresh"));
  });

  test("formats the buffer", async () => {
    const text = await runInNeovim(`
      open("web.circuit.hcl")
      vim.cmd("%left | %s/ *= */=/g")
      return await_edit(function() vim.lsp.buf.format({ async = true }) end)`);
    expect(text).toBe(circuit);
  });
});
