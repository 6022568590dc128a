// Prints the default options of the library in the given folder, for BehaviourTest. It reads them where the sources
// destructure options, because no short run shows a timeout or the size of a buffer.
// @ts-check
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

const sources = join(process.argv[2], 'src');
/** @type {Map<string, Set<string>>} */
const defaults = new Map();

/** @param {ts.ObjectBindingPattern} pattern */
const hasRest = (pattern) => pattern.elements.some((one) => one.dotDotDotToken);

/** @type {(subject: string, node: ts.Node) => void} */
function visit(subject, node) {
  // Options are a parameter, or have a rest that is checked for misspelt names.
  if (ts.isObjectBindingPattern(node) && (ts.isParameter(node.parent) || hasRest(node))) {
    for (const { name, initializer } of node.elements) {
      const key = `${subject} ${name.getText()}`;
      const value = initializer && !ts.isPropertyAccessExpression(initializer) ? initializer.getText() : 'false';
      if (value !== 'false') defaults.set(key, (defaults.get(key) ?? new Set()).add(value));
      else if (hasRest(node) && name.getText() !== 'rest' && !defaults.has(key)) defaults.set(key, new Set());
    }
  }
  node.forEachChild((child) => visit(subject, child));
}

for (const file of readdirSync(sources)) {
  // The subject survives a split such as that of queues.ts and queue-creation.ts.
  const [subject] = file.split(/s?[-.]/);
  visit(subject, ts.createSourceFile(file, readFileSync(join(sources, file), 'utf8'), ts.ScriptTarget.Latest, true));
}
for (const [key, values] of defaults) console.log(`node-sources: default of ${key} => ${[...values].sort().join(', ') || 'off'}`);
