package io.fireweed.kubernetes.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("undo")
class FieldChangesTest {
  @Test
  void fieldsAreNamedByTheirPaths() {
    assertThat(
            changes(
                "{'a':{'b':1,'c.d/e':2},'f':[],'g':0}", "{'a':{'b':2},'f':{},'g':0,'h':{'i':1}}"))
        .containsExactly("~a.b", "-a[\"c.d/e\"]", "~f", "+h");
    assertThat(changes("{'a':[{'b':1}]}", "{'a':[{'b':1}]}")).isEmpty();
  }

  @Test
  void itemsArePairedByNameUnlessTheirOrderChanged() {
    assertThat(
            changes(
                "{'l':[{'name':'a'},{'name':'b','v':1}]}",
                "{'l':[{'name':'b','v':2},{'name':'c'}]}"))
        .containsExactly("-l[name=a]", "~l[name=b].v", "+l[name=c]");
    assertThat(changes("{'l':[{'name':'a'},{'name':'b'}]}", "{'l':[{'name':'b'},{'name':'a'}]}"))
        .containsExactly("~l[0].name", "~l[1].name");
    assertThat(changes("{'l':[{'name':'a'},{'name':'a'}]}", "{'l':[{'name':'a'}]}"))
        .containsExactly("-l[0]");
  }

  @Test
  void anInsertedItemDoesNotMoveTheRest() {
    assertThat(changes("{'l':[1,2,3]}", "{'l':[1,9,2,3]}")).containsExactly("+l[1]");
  }

  @Test
  void changesBeyondTheLimitAreCounted() {
    for (int count : List.of(999, 1000, 1001)) {
      FieldChanges changes =
          FieldChanges.between(tree("{'l':[]}"), tree("{'l':[" + "0,".repeat(count - 1) + "0]}"));
      assertThat(changes.first()).hasSize(Math.min(count, FieldChanges.LISTED_MAX));
      assertThat(changes.first().size() + changes.more()).isEqualTo(count);
    }
  }

  private static List<String> changes(String before, String after) {
    return FieldChanges.between(tree(before), tree(after)).first().stream()
        .map(change ->
            switch (change) {
              case FieldChange.Added(String path, _) -> "+" + path;
              case FieldChange.Removed(String path, _) -> "-" + path;
              case FieldChange.Changed(String path, _, _) -> "~" + path;
            })
        .toList();
  }

  private static Node.Mapping tree(String json) {
    return (Node.Mapping) Trees.of(json.replace('\'', '"'));
  }
}
