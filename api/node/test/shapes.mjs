// Prints the shapes of the types that the given index.d.ts exports. A compatible change only adds lines.
// @ts-check
import { dirname, resolve } from 'node:path';
import ts from 'typescript';

/** Programs must expect new members of these unions. */
const OPEN_UNIONS = ['Reason'];

const file = resolve(process.argv[2]);
const program = ts.createProgram([file], { strict: true, lib: ['lib.es2023.d.ts'], module: ts.ModuleKind.Node16, types: [] });
const checker = program.getTypeChecker();
const source = program.getSourceFile(file);
const index = source && checker.getSymbolAtLocation(source);
if (!index) throw new Error(`${file} is no module`);
const exported = checker.getExportsOfModule(index).map((alias) => ({ alias, symbol: checker.getAliasedSymbol(alias) }));
const names = new Map(exported
  .filter(({ symbol }) => symbol.flags & ts.SymbolFlags.Type)
  .map(({ alias, symbol }) => [checker.getDeclaredTypeOfSymbol(symbol), alias.name]));
/** @type {Set<string>} */
const lines = new Set();

/** @param {ts.Symbol | undefined} symbol */
const isOwn = (symbol) => symbol?.declarations?.some((one) => one.getSourceFile().fileName.startsWith(dirname(file)));

/** @param {ts.Symbol} symbol */
const isOptional = (symbol) => Boolean(symbol.flags & ts.SymbolFlags.Optional);

/** @type {(path: string, type: ts.Type) => string} */
const reference = (path, type) => names.get(type) ?? describe(path, type);

/**
 * Returns a type's text. Its properties and parameters get lines of their own, below `path`.
 * @type {(path: string, type: ts.Type) => string}
 */
function describe(path, type) {
  if (type.isUnionOrIntersection()) {
    return type.types.map((one) => reference(path, one)).sort().join(type.isUnion() ? ' | ' : ' & ');
  }
  if (!(type.flags & ts.TypeFlags.Object)) return checker.typeToString(type);
  const object = /** @type {ts.TypeReference} */ (type);
  if (!isOwn(type.symbol) && !(object.objectFlags & ts.ObjectFlags.Mapped)) {
    const parts = object.target ? checker.getTypeArguments(object).map((one) => reference(path, one)) : [];
    return `${type.symbol?.name ?? 'Tuple'}${parts.length ? `<${parts.join(', ')}>` : ''}`;
  }
  if (type.getCallSignatures().length) return type.getCallSignatures().map((one) => signature(path, one)).join(' & ');
  const properties = type.getProperties().filter((one) => (isOwn(one) || !type.isClass()) && !one.name.startsWith('#'));
  for (const property of properties) {
    const place = `${path}.${checker.symbolToString(property)}`;
    lines.add(`${place}${isOptional(property) ? '?' : ''}: ${reference(place, checker.getTypeOfSymbol(property))}`);
  }
  if (type.isClass()) return ['class', ...checker.getBaseTypes(type).map((base) => base.symbol.name)].join(' extends ');
  const values = type.getStringIndexType();
  const required = properties.filter((one) => !isOptional(one)).map((one) => one.name).sort();
  return `{${[...required, ...(values ? [`[string]: ${reference(path, values)}`] : [])].join(', ')}}`;
}

/** @type {(path: string, call: ts.Signature) => string} */
function signature(path, call) {
  call.parameters.forEach((parameter, position) => {
    const place = `${path}(${position})`;
    lines.add(`${place}: ${reference(place, checker.getTypeOfSymbol(parameter))}`);
  });
  const required = call.getDeclaration()?.parameters.filter((one) => !checker.isOptionalParameter(one)) ?? [];
  return `(${required.length} required) => ${reference(`${path}()`, call.getReturnType())}`;
}

for (const [type, name] of names) {
  if (OPEN_UNIONS.includes(name) && type.isUnion()) {
    for (const member of type.types) lines.add(`${name} includes ${describe(name, member)}`);
  } else {
    lines.add(`${name} = ${describe(name, type)}`);
  }
}
for (const { alias, symbol } of exported) {
  if (alias.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration)) continue;
  const type = checker.getTypeOfSymbol(symbol);
  const [constructor] = type.getConstructSignatures();
  lines.add(`${alias.name}: ${constructor ? `new ${signature(alias.name, constructor)}` : describe(alias.name, type)}`);
}
console.log([...lines].sort().join('\n'));
