"""Prints the public shapes of the package weirlog. A compatible change only adds lines."""

import dataclasses
import inspect
import typing
from collections.abc import Callable, Iterator
from types import ModuleType

import weirlog

PROTOCOLS = {f"__{name}__" for name in ("iter", "next", "enter", "exit", "aiter", "anext", "aenter", "aexit", "await")}


def signature(path: str, function: Callable[..., object]) -> Iterator[str]:
    # The first parameter is `self`, or the cluster that a client passes in its place.
    parameters = list(inspect.signature(function).parameters.values())[1:]
    required = []
    for position, one in enumerate(parameters):
        if one.kind is one.VAR_KEYWORD:
            (options,) = typing.get_args(one.annotation)
            yield from (f"{path} takes {name} by name" for name in options.__annotations__)
            required += options.__required_keys__
        elif one.kind is one.VAR_POSITIONAL:
            yield f"{path} takes any number from {position}"
        else:
            place = "by name" if one.kind is one.KEYWORD_ONLY else f"at {position}"
            default = "" if one.default is one.empty else f"={one.default!r}"
            yield f"{path} takes {one.name}{default} {place}{' only' if one.kind is one.POSITIONAL_ONLY else ''}"
            if not default:
                required.append(one.name)
    yield f"{path}{' is async and' if inspect.iscoroutinefunction(function) else ''} requires ({', '.join(required)})"


def is_internal(kind: object) -> bool:
    return isinstance(kind, type) and kind.__module__.startswith("weirlog") and kind.__name__ not in weirlog.__all__


def class_shapes(path: str, kind: type) -> Iterator[str]:
    yield from (f"{path} extends {base.__name__}" for base in kind.__mro__[1:-1] if not is_internal(base))
    if dataclasses.is_dataclass(kind):
        yield f"{path} has the fields ({', '.join(field.name for field in dataclasses.fields(kind))})"
    if hasattr(kind, "_fields"):
        yield f"{path} has the fields ({', '.join(kind._fields)})"
    for name, member in inspect.getmembers(kind):
        if name.startswith("_") and name not in PROTOCOLS | {"__init__"}:
            continue
        if isinstance(member, property):
            yield f"{path}.{name} is a property"
        # Only the library can call a function that takes one of its internal classes.
        elif inspect.isfunction(member) and not (
            name == "__init__" and any(map(is_internal, typing.get_type_hints(member).values()))
        ):
            yield from signature(f"{path}.{name}", member)


def module_shapes(prefix: str, module: ModuleType) -> Iterator[str]:
    for name in module.__all__:
        path, value = prefix + name, getattr(module, name)
        yield f"{path} is exported"
        if isinstance(value, ModuleType):
            yield from module_shapes(f"{path}.", value)
        elif isinstance(value, type):
            yield from class_shapes(path, value)


if __name__ == "__main__":
    print(*sorted(module_shapes("", weirlog)), sep="\n")
