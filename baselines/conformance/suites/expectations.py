"""A pytest plugin that holds a suite to a list of expectations.

Each line of the list is one of these, where PATTERN is a glob for the end of a test's id:

    passes COUNT              At least this many tests pass, unless `-k` selects some.
    fails PATTERN | REASON    The test runs and must fail.
    omit PATTERN | REASON     The test is not run.

Any other failure fails the suite, and so does a pattern that matches no test.
"""

from fnmatch import fnmatchcase

import pytest


def pytest_addoption(parser):
    parser.addoption("--expectations", help="the list of expected failures")


def read(config, kind):
    with open(config.getoption("expectations"), encoding="utf-8") as file:
        return [line.strip().removeprefix(kind + " ") for line in file if line.startswith(kind + " ")]


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    for kind in ("fails", "omit"):
        for line in read(config, kind):
            pattern, reason = line.split(" | ")
            matches = [item for item in items if fnmatchcase(item.nodeid, "*" + pattern)]
            if not matches:
                raise pytest.UsageError(f"no test matches `{pattern}`")
            for item in matches:
                item.add_marker(pytest.mark.xfail(reason=reason, run=kind == "fails", strict=True))


def pytest_sessionfinish(session):
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    passed, (expected,) = len(reporter.stats.get("passed", [])), read(session.config, "passes")
    if passed < int(expected) and not session.config.getoption("keyword"):
        reporter.write_line(f"\n{passed} tests passed, expected at least {expected}")
        session.exitstatus = pytest.ExitCode.TESTS_FAILED
