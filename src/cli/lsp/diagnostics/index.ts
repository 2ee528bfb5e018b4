/** @module Serves diagnostics, their quick fixes, and formatting. */
import { CodeActionKind, type Diagnostic, DiagnosticSeverity, type TextEdit } from "vscode-languageserver";
import { hasErrors } from "../../../diagnostics/diagnostic.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { formatText } from "../../../lang/hcl/format/format.ts";
import { type Document, isGenerated, toOffset, toRange, toUri } from "../document.ts";
import type { Feature } from "../feature.ts";
import { getDocumentationLink } from "./documentation-link.ts";
import type { Problem } from "./problem.ts";
import { isNativeSyntax, ProblemTracker } from "./problem-tracker.ts";

export const diagnosticsFeature: Feature = {
  capabilities: {
    codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix] },
    documentFormattingProvider: true,
  },
  register(connection, workspace) {
    const tracker = new ProblemTracker(workspace, (path) => {
      const { text, problems } = tracker.getProblems(path);
      const file = new SourceFile(path, text);
      const diagnostics = problems.map((problem) => toDiagnostic(file, problem));
      void connection.sendDiagnostics({ uri: toUri(file), diagnostics });
    });
    workspace.onChange((path) => tracker.update(path));
    connection.onCodeAction((request) => {
      const file = workspace.findDocument(request)?.file;
      if (file === undefined) return [];
      const [from, to] = [toOffset(file, request.range.start), toOffset(file, request.range.end)];
      const { text, problems } = tracker.getProblems(file.name);
      return problems.flatMap((problem) => {
        const { start, end, fix } = problem;
        if (fix === undefined || end < from || to < start || text !== file.text) return [];
        const diagnostic = toDiagnostic(file, problem);
        return {
          title: fix.title,
          kind: CodeActionKind.QuickFix,
          isPreferred: true,
          diagnostics: [diagnostic],
          edit: { changes: { [request.textDocument.uri]: [{ range: diagnostic.range, newText: fix.text }] } },
        };
      });
    });
    connection.onDocumentFormatting((request) => {
      const document = workspace.findDocument(request);
      return document === undefined ? [] : format(document);
    });
  },
};

const severities = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  information: DiagnosticSeverity.Information,
};

function toDiagnostic(file: SourceFile, problem: Problem): Diagnostic {
  const href = getDocumentationLink(problem);
  return {
    range: toRange({ file, start: problem.start, end: problem.end }),
    severity: severities[problem.severity],
    code: problem.code,
    ...(href !== undefined && { codeDescription: { href } }),
    source: "conn3x",
    message: problem.message,
  };
}

/** Like `conn3x fmt`, this leaves generated files and files with syntax errors alone. */
function format({ file, syntaxErrors }: Document): TextEdit[] {
  if (!isNativeSyntax(file.name) || hasErrors(syntaxErrors) || isGenerated(file.text)) return [];
  const newText = formatText(file.text);
  return newText === file.text
    ? []
    : [{ range: toRange({ file, start: 0, end: file.text.length }), newText }];
}
