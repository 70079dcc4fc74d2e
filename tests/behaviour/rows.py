# SPDX-License-Identifier: Apache-2.0
"""The columns of results.txt, and when two rows differ. A row maps the names of columns to texts."""

RECORDS = ("delivered", "failed", "skipped", "repeated", "unwanted")
# Values match if they differ by at most this share of the smaller one, plus this amount.
TOLERANCES = {"wait": (0.15, 0.6), "total": (0.1, 1), "requests": (0.2, 6), "commits": (0.2, 1), "sockets": (0.25, 2), "warnings": (0.5, 1)}
COLUMNS = (*RECORDS, "committed", *TOLERANCES, "seeds", "events")
RANKS = WORSE, COSTLIER, CHANGED, BETTER = "worse outcome", "slower or more costly", "changed", "better"


def line_of(name, row):
    cells = (row[column].rjust(16 if column == "committed" else max(5, len(column))) for column in COLUMNS[:-1])
    return f"{name[0]:36} {name[1]:24} {' '.join(cells)}  {row['events']}\n"


def badness(column, text):
    if column == "events":
        return set(text.split(",")) - {"-"}
    if column == "committed":
        return text.count("none"), sum(abs(int(one)) for one in text.split(",") if one[-1].isdigit())
    return -float(text) if column == "delivered" else float(text)


def worst(rows):
    out = {column: max((badness(column, row[column]), row[column]) for row in rows)[1] for column in COLUMNS[:-1]}
    return out | {"events": ",".join(sorted(set().union(*(badness("events", row["events"]) for row in rows)))) or "-"}


def rank_of(column, old, new):
    """None if the values match."""
    before, after = badness(column, old), badness(column, new)
    if old == new or column == "seeds":
        return None
    if column == "events":  # an error that disappears may have been the only sign of a loss
        return WORSE if after - before else CHANGED
    if column not in TOLERANCES:
        return WORSE if after > before else BETTER if after < before else CHANGED
    share, amount = (0, 0) if column in ("commits", "warnings") and 0 in (before, after) else TOLERANCES[column]
    return None if abs(after - before) <= share * min(before, after) + amount else COSTLIER if after > before else BETTER


def difference(old, new):
    """The rank of the worst change, and a description of all changes; or None. Either row may be missing."""
    if not old or not new:
        return CHANGED, "new row" if new else "removed row"
    ranks = {column: rank for column in COLUMNS if (rank := rank_of(column, old[column], new[column]))}
    if any(ranks.get(column) == BETTER for column in RECORDS):  # records that now arrive take time and requests
        ranks = {column: CHANGED if rank == COSTLIER else rank for column, rank in ranks.items()}
    return (min(ranks.values(), key=RANKS.index), "; ".join(f"{one} {old[one]} -> {new[one]}" for one in ranks)) if ranks else None
